// Calls backtab_extensions.py before Python loads an extension. A start that loads none pays
// nothing, which a hook in `site` could not offer.

#include <Python.h>

extern "C" {

using Initializer = void (*)();

Initializer __real__PyImport_FindSharedFuncptr(const char* prefix, const char* name,
                                               const char* path, FILE* file);

Initializer __wrap__PyImport_FindSharedFuncptr(const char* prefix, const char* name,
                                               const char* path, FILE* file) {
  PyObject* const module = PyImport_ImportModule("_backtab_extensions");
  if (module != nullptr) {
    PyObject* const result =
        PyObject_CallMethod(module, "check", "N", PyUnicode_DecodeFSDefault(path));
    Py_DECREF(module);
    if (result == nullptr) return nullptr;
    Py_DECREF(result);
  } else if (PyErr_ExceptionMatches(PyExc_ModuleNotFoundError) != 0) {
    // A user's interpreter may run with the package of an earlier release.
    PyErr_Clear();
  } else {
    return nullptr;
  }
  return __real__PyImport_FindSharedFuncptr(prefix, name, path, file);
}
}
