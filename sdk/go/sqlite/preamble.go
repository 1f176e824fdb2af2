// The names that the driver expects from cgo and from its own C.

//go:build go1.22

package sqlite3

import (
	"backtab/modernc.org/libc"
	lib "backtab/modernc.org/sqlite/lib"
	"reflect"
	"unsafe"
)

type (
	c_char           = byte
	c_uchar          = byte
	c_int            = int32
	c_uint           = uint32
	c_longlong       = int64
	c_double         = float64
	c_size_t         = uint64
	c_uintptr_t      = uintptr
	c_sqlite3_int64  = int64
	c_sqlite3_uint64 = uint64

	c_sqlite3         struct{ _ byte }
	c_sqlite3_backup  struct{ _ byte }
	c_sqlite3_context struct{ _ byte }
	c_sqlite3_stmt    struct{ _ byte }
	c_sqlite3_value   struct{ _ byte }

	c_sqlite3_go_col struct {
		typ, n int32
		i64    int64
		f64    float64
		ptr    unsafe.Pointer
	}
)

// Older drivers store a uint of Go in that many bytes.
const c_sizeof_uint = 8

// The memory is zeroed, because the collector inspects a pointer that Go overwrites.
func c_malloc(size uint64) unsafe.Pointer {
	if address := libc.Xcalloc(nil, 1, max(size, 1)); address != 0 {
		return unsafe.Pointer(address)
	}
	panic("sqlite3: out of memory")
}

func c_free(memory unsafe.Pointer) { libc.Xfree(nil, uintptr(memory)) }

func c_CString(text string) *byte {
	bytes := unsafe.Slice((*byte)(c_malloc(uint64(len(text)+1))), len(text)+1)
	bytes[copy(bytes, text)] = 0
	return &bytes[0]
}

func c_GoString(text any) string { return libc.GoString(reflect.ValueOf(text).Pointer()) }

func c_GoStringN(text *byte, size int32) string { return string(unsafe.Slice(text, size)) }

func c_GoBytes(data unsafe.Pointer, size int32) []byte {
	return append([]byte{}, unsafe.Slice((*byte)(data), size)...)
}

// Before any goroutine, because SQLite's first initialization is not safe for them.
func init() { c_sqlite3_initialize() }

// This SQLite is already compiled, so pragmas give it the defaults that tags ask for.
func c__sqlite3_open_v2(name *byte, db **c_sqlite3, flags int32, vfs *byte) int32 {
	status := c_sqlite3_open_v2(name, db, flags|c_SQLITE_OPEN_URI, vfs)
	set := func(pragma, value string) {
		if status == c_SQLITE_OK && value != "" {
			status = c_sqlite3_exec(*db, unsafe.StringData("PRAGMA "+pragma+"="+value+"\x00"), nil, nil, nil)
		}
	}
	set("foreign_keys", cMacros["SQLITE_DEFAULT_FOREIGN_KEYS"])
	set("secure_delete", cMacros["SQLITE_SECURE_DELETE"])
	return status
}

func c_sqlite3_backup_init(to *c_sqlite3, toSchema *byte, from *c_sqlite3, fromSchema *byte) *c_sqlite3_backup {
	call := cEnter()
	defer call.leave()
	backup := lib.Xsqlite3_backup_init(call.thread, call.pin(to), call.pin(toSchema), call.pin(from), call.pin(fromSchema))
	return (*c_sqlite3_backup)(unsafe.Pointer(backup))
}

// cSize takes the int32 of older drivers, and the uint64 of newer ones.
func cSize(size any) uint64 {
	if narrow, isNarrow := size.(int32); isNarrow {
		return uint64(narrow)
	}
	return size.(uint64)
}

func c__sqlite3_bind_text(statement *c_sqlite3_stmt, index int32, text, size any) int32 {
	return c_sqlite3_bind_text64(statement, index, text, cSize(size), lib.SQLITE_TRANSIENT, c_SQLITE_UTF8)
}

func c__sqlite3_bind_blob(statement *c_sqlite3_stmt, index int32, data, size any) int32 {
	return c_sqlite3_bind_blob64(statement, index, data, cSize(size), lib.SQLITE_TRANSIENT)
}

func c_my_result_text(context, text any, size int32) {
	c_sqlite3_result_text(context, text, size, lib.SQLITE_TRANSIENT)
}

func c_my_result_blob(context, data any, size int32) {
	c_sqlite3_result_blob(context, data, size, lib.SQLITE_TRANSIENT)
}

// Older drivers pass no size.
func c__sqlite3_result_text(context any, owned *byte, size ...int32) {
	c_my_result_text(context, owned, append(size, -1)[0])
	c_free(unsafe.Pointer(owned))
}

var (
	c__sqlite3_result_blob     = c_my_result_blob
	c__sqlite3_create_function = c_sqlite3_create_function
	c__sqlite3_limit           = c_sqlite3_limit
)

// cAwaitedUnlock waits for a table of a shared cache, if the tag sqlite_unlock_notify asks for that.
// After a deadlock, SQLITE_LOCKED remains the result.
func cAwaitedUnlock(db *c_sqlite3) bool {
	wait, canWait := cExports["unlock_notify_wait"].(func(*c_sqlite3) int32)
	return canWait && c_sqlite3_extended_errcode(db) == c_SQLITE_LOCKED_SHAREDCACHE && wait(db) == c_SQLITE_OK
}

func c__sqlite3_prepare_v2_internal(db *c_sqlite3, sql *byte, size int32, statement, rest any) int32 {
	for {
		status := c_sqlite3_prepare_v2(db, sql, size, statement, rest)
		if status != c_SQLITE_LOCKED || !cAwaitedUnlock(db) {
			return status
		}
	}
}

func c__sqlite3_step_internal(statement *c_sqlite3_stmt) int32 {
	for ; ; c_sqlite3_reset(statement) {
		status := c_sqlite3_step(statement)
		if status != c_SQLITE_LOCKED || !cAwaitedUnlock((*c_sqlite3)(c_sqlite3_db_handle(statement))) {
			return status
		}
	}
}

func c__sqlite3_step_row_internal(statement *c_sqlite3_stmt, row, changes *int64) int32 {
	status, db := c__sqlite3_step_internal(statement), c_sqlite3_db_handle(statement)
	*row, *changes = c_sqlite3_last_insert_rowid(db), c_sqlite3_changes64(db)
	return status
}

func c__sqlite3_step_columns(statement *c_sqlite3_stmt, columns, recompilations *int32) int32 {
	status := c__sqlite3_step_internal(statement)
	*columns = c_sqlite3_column_count(statement)
	*recompilations = c_sqlite3_stmt_status(statement, c_SQLITE_STMTSTATUS_REPREPARE, 0)
	return status
}

func c__sqlite3_exec_no_args(db *c_sqlite3, sql *byte, size int32, row, changes *int64, rest **byte) int32 {
	var statement *c_sqlite3_stmt
	if status := c__sqlite3_prepare_v2_internal(db, sql, size, &statement, rest); statement == nil {
		return status
	}
	defer c_sqlite3_finalize(statement)
	return c__sqlite3_step_row_internal(statement, row, changes)
}

func c__sqlite3_reset_clear(statement *c_sqlite3_stmt) int32 {
	defer c_sqlite3_clear_bindings(statement)
	return c_sqlite3_reset(statement)
}

func c__sqlite3_column_values(statement *c_sqlite3_stmt, count int32, columns *c_sqlite3_go_col) {
	// The collector must not inspect the last row's pointers: Go's heap may have grown into their memory.
	clear(unsafe.Slice((*byte)(unsafe.Pointer(columns)), uintptr(count)*unsafe.Sizeof(*columns)))
	for i := range count {
		column := c_sqlite3_go_col{typ: c_sqlite3_column_type(statement, i)}
		switch column.typ {
		case c_SQLITE_TEXT:
			column.ptr, column.n = c_sqlite3_column_text(statement, i), c_sqlite3_column_bytes(statement, i)
		case c_SQLITE_BLOB:
			column.ptr, column.n = c_sqlite3_column_blob(statement, i), c_sqlite3_column_bytes(statement, i)
		case c_SQLITE_FLOAT:
			column.f64 = c_sqlite3_column_double(statement, i)
		case c_SQLITE_INTEGER:
			column.i64 = c_sqlite3_column_int64(statement, i)
		}
		unsafe.Slice(columns, count)[i] = column
	}
}
