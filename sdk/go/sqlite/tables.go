// The module of SQLite behind the driver's virtual tables.

//go:build go1.22 && (sqlite_vtable || vtable)

package sqlite3

import (
	"backtab/modernc.org/libc"
	lib "backtab/modernc.org/sqlite/lib"
	"unsafe"
)

// As in sqlite3.h, up to the last field that the driver uses.
type (
	c_sqlite3_index_info struct {
		nConstraint                       int32
		aConstraint                       *c_struct_sqlite3_index_constraint
		nOrderBy                          int32
		aOrderBy                          *c_struct_sqlite3_index_orderby
		aConstraintUsage                  *c_struct_sqlite3_index_constraint_usage
		idxNum                            int32
		idxStr                            *byte
		needToFreeIdxStr, orderByConsumed int32
		estimatedCost                     float64
		estimatedRows                     int64
	}
	c_struct_sqlite3_index_constraint struct {
		iColumn    int32
		op, usable byte
		_          int32
	}
	c_struct_sqlite3_index_orderby struct {
		iColumn int32
		desc    byte
	}
	c_struct_sqlite3_index_constraint_usage struct {
		argvIndex int32
		omit      byte
	}
)

type cTable struct {
	lib.Tsqlite3_vtab
	handle uintptr
}

type cCursor struct {
	table  *cTable
	handle uintptr
}

// cPublish hands SQLite a copy of a table or a cursor, unless the driver has returned no handle for it.
func cPublish[T any](result *uintptr, handle uintptr, object T) int32 {
	if handle == 0 {
		return c_SQLITE_ERROR
	}
	memory := c_malloc(uint64(unsafe.Sizeof(object)))
	*(*T)(memory), *result = object, uintptr(memory)
	return c_SQLITE_OK
}

// call is for the callbacks that return an error message.
func (table *cTable) call(t *libc.TLS, name string, words ...uintptr) int32 {
	message := cCallback(t, name, words...)
	if message == 0 {
		return c_SQLITE_OK
	}
	c_sqlite3_free(table.FzErrMsg)
	table.FzErrMsg = message
	return c_SQLITE_ERROR
}

func cMethod[F any](function F) uintptr { return uintptr(cFunction(function)) }

var cModule = lib.Tsqlite3_module{
	FxCreate: cMethod(func(t *libc.TLS, db, module uintptr, count int32, args uintptr, result *uintptr, message uintptr) int32 {
		handle := cCallback(t, "goMInit", db, module, uintptr(count), args, message, 1)
		return cPublish(result, handle, cTable{handle: handle})
	}),
	FxConnect: cMethod(func(t *libc.TLS, db, module uintptr, count int32, args uintptr, result *uintptr, message uintptr) int32 {
		handle := cCallback(t, "goMInit", db, module, uintptr(count), args, message, 0)
		return cPublish(result, handle, cTable{handle: handle})
	}),
	FxDisconnect: cMethod(func(t *libc.TLS, table *cTable) int32 {
		defer c_free(unsafe.Pointer(table))
		return table.call(t, "goVRelease", table.handle, 0)
	}),
	FxDestroy: cMethod(func(t *libc.TLS, table *cTable) int32 {
		status := table.call(t, "goVRelease", table.handle, 1)
		if status == c_SQLITE_OK {
			c_free(unsafe.Pointer(table))
		}
		return status
	}),
	FxBestIndex: cMethod(func(t *libc.TLS, table *cTable, info uintptr) int32 {
		return table.call(t, "goVBestIndex", table.handle, info)
	}),
	FxUpdate: cMethod(func(t *libc.TLS, table *cTable, count int32, values, row uintptr) int32 {
		return table.call(t, "goVUpdate", table.handle, uintptr(count), values, row)
	}),
	FxOpen: cMethod(func(t *libc.TLS, table *cTable, result *uintptr) int32 {
		handle := cCallback(t, "goVOpen", table.handle, uintptr(unsafe.Pointer(&table.FzErrMsg)))
		return cPublish(result, handle, cCursor{table, handle})
	}),
	FxClose: cMethod(func(t *libc.TLS, cursor *cCursor) int32 {
		defer c_free(unsafe.Pointer(cursor))
		return cursor.table.call(t, "goVClose", cursor.handle)
	}),
	FxFilter: cMethod(func(t *libc.TLS, cursor *cCursor, index int32, name uintptr, count int32, values uintptr) int32 {
		return cursor.table.call(t, "goVFilter", cursor.handle, uintptr(index), name, uintptr(count), values)
	}),
	FxNext: cMethod(func(t *libc.TLS, cursor *cCursor) int32 {
		return cursor.table.call(t, "goVNext", cursor.handle)
	}),
	FxEof: cMethod(func(t *libc.TLS, cursor *cCursor) int32 {
		return int32(cCallback(t, "goVEof", cursor.handle))
	}),
	FxColumn: cMethod(func(t *libc.TLS, cursor *cCursor, context uintptr, column int32) int32 {
		return cursor.table.call(t, "goVColumn", cursor.handle, context, uintptr(column))
	}),
	FxRowid: cMethod(func(t *libc.TLS, cursor *cCursor, row uintptr) int32 {
		return cursor.table.call(t, "goVRowid", cursor.handle, row)
	}),
}

var cEponymousModule = cModule

func init() { cEponymousModule.FxCreate = 0 }

func cDestroyModule(t *libc.TLS, handle uintptr) { cCallback(t, "goMDestroy", handle) }

func c__sqlite3_create_module(db, name, handle any) int32 {
	return c_sqlite3_create_module_v2(db, name, &cModule, handle, cFunction(cDestroyModule))
}

func c__sqlite3_create_module_eponymous_only(db, name, handle any) int32 {
	return c_sqlite3_create_module_v2(db, name, &cEponymousModule, handle, cFunction(cDestroyModule))
}

func c__sqlite3_mprintf(format, argument *byte) *byte {
	return (*byte)(c_sqlite3_vmprintf(format, &argument))
}
