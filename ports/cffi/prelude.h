// Compiled before cffi 1.15's backend, to fit it to Python 3.13 and to our libffi.

#include <Python.h>
#include <ffi.h>

// Python 3.13 has replaced this private function. cffi passes no object.
#define _PyErr_WriteUnraisableMsg(message, object) \
  PyErr_FormatUnraisable("Exception ignored %s", message)

// cffi deletes the states of threads that have ended. Since Python 3.12, deleting a state that
// counts as bound makes the calling thread forget its own.
#define PyThreadState_Delete(state) \
  ((state)->_status.bound_gilstate = 0, PyThreadState_Delete(state))

// Only for Apple's systems does cffi let libffi allocate closures, and tell it which arguments are
// variadic. WebAssembly needs both. These names have no other effect on cffi.
#define __APPLE__ 1
#define FFI_AVAILABLE_APPLE
#define __builtin_available(...) 1
