// Calls between go-sqlite3 and modernc.org/sqlite. builder/go/sqlite-driver.ts adds this folder to the
// driver, in which it renames the prefix "C." to "c_". It generates the names of SQLite's own API.

//go:build go1.22

package sqlite3

import (
	"backtab/modernc.org/libc"
	"cmp"
	"reflect"
	"sync"
	"unsafe"
)

// A cCall is the state of one call into SQLite.
type cCall struct {
	thread, own *libc.TLS
	pinned      []unsafe.Pointer
}

var (
	cLock sync.Mutex
	cIdle []*cCall
	// The thread of each goroutine that is in a callback. It owns SQLite's recursive mutexes.
	cThreads = map[uintptr]*libc.TLS{}
	// The driver's functions with //export, and its macros in #cgo CFLAGS, as far as the tags select them.
	cExports = map[string]any{}
	cMacros  = map[string]string{}
)

func cGoroutine() uintptr

func cEnter() (call *cCall) {
	cLock.Lock()
	defer cLock.Unlock()
	if last := len(cIdle) - 1; last >= 0 {
		call, cIdle = cIdle[last], cIdle[:last]
	} else {
		call = &cCall{own: libc.NewTLS()}
	}
	call.thread = cmp.Or(cThreads[cGoroutine()], call.own)
	return call
}

func (call *cCall) leave() {
	clear(call.pinned)
	call.pinned = call.pinned[:0]
	cLock.Lock()
	defer cLock.Unlock()
	cIdle = append(cIdle, call)
}

// pin returns a pointer's address. Storing it keeps its object alive, and off the stack, which moves.
func (call *cCall) pin(pointer any) uintptr {
	if address, isNumber := pointer.(uintptr); isNumber || pointer == nil {
		return address
	}
	address := reflect.ValueOf(pointer).UnsafePointer()
	call.pinned = append(call.pinned, address)
	return uintptr(address)
}

func cSwapThread(thread *libc.TLS) (previous *libc.TLS) {
	cLock.Lock()
	defer cLock.Unlock()
	self := cGoroutine()
	previous, cThreads[self] = cThreads[self], thread
	if thread == nil {
		delete(cThreads, self)
	}
	return previous
}

// cCallback calls an exported function as C does, so the sizes and the number of its parameters may
// differ between versions of the driver.
func cCallback(thread *libc.TLS, name string, words ...uintptr) (result uintptr) {
	defer cSwapThread(cSwapThread(thread))
	function := reflect.ValueOf(cExports[name])
	args := make([]reflect.Value, function.Type().NumIn())
	for i := range args {
		args[i] = reflect.NewAt(function.Type().In(i), unsafe.Pointer(&words[i])).Elem()
	}
	for _, value := range function.Call(args) {
		reflect.NewAt(value.Type(), unsafe.Pointer(&result)).Elem().Set(value)
	}
	return result
}

// cFunction returns what SQLite takes as a pointer to a function, which must capture no variable.
func cFunction[F any](function F) unsafe.Pointer {
	return *(*unsafe.Pointer)(unsafe.Pointer(&function))
}

var (
	c_callbackTrampoline = cFunction(func(t *libc.TLS, context uintptr, count int32, values uintptr) {
		cCallback(t, "callbackTrampoline", context, uintptr(count), values)
	})
	c_stepTrampoline = cFunction(func(t *libc.TLS, context uintptr, count int32, values uintptr) {
		cCallback(t, "stepTrampoline", context, uintptr(count), values)
	})
	c_doneTrampoline = cFunction(func(t *libc.TLS, context uintptr) {
		cCallback(t, "doneTrampoline", context)
	})
	c_compareTrampoline = cFunction(func(t *libc.TLS, handle uintptr, aSize int32, a uintptr, bSize int32, b uintptr) int32 {
		return int32(cCallback(t, "compareTrampoline", handle, uintptr(aSize), a, uintptr(bSize), b))
	})
	c_commitHookTrampoline = cFunction(func(t *libc.TLS, handle uintptr) int32 {
		return int32(cCallback(t, "commitHookTrampoline", handle))
	})
	c_rollbackHookTrampoline = cFunction(func(t *libc.TLS, handle uintptr) {
		cCallback(t, "rollbackHookTrampoline", handle)
	})
	c_updateHookTrampoline = cFunction(func(t *libc.TLS, handle uintptr, action int32, schema, table, row uintptr) {
		cCallback(t, "updateHookTrampoline", handle, uintptr(action), schema, table, row)
	})
	c_preUpdateHookTrampoline = cFunction(func(t *libc.TLS, handle, db uintptr, action int32, schema, table, from, to uintptr) {
		cCallback(t, "preUpdateHookTrampoline", handle, db, uintptr(action), schema, table, from, to)
	})
	c_authorizerTrampoline = cFunction(func(t *libc.TLS, handle uintptr, action int32, a, b, schema, trigger uintptr) int32 {
		return int32(cCallback(t, "authorizerTrampoline", handle, uintptr(action), a, b, schema, trigger))
	})
	c_traceCallbackTrampoline = cFunction(func(t *libc.TLS, event uint32, db, subject, detail uintptr) int32 {
		return int32(cCallback(t, "traceCallbackTrampoline", uintptr(event), db, subject, detail))
	})
	c_unlock_notify_callback = cFunction(func(t *libc.TLS, waiters uintptr, count int32) {
		cCallback(t, "unlock_notify_callback", waiters, uintptr(count))
	})
)
