#include "frames.h"

#define Py_BUILD_CORE
#include <Python.h>
#include <internal/pycore_frame.h>

#include <climits>
#include <cwchar>

namespace preload {
namespace {

std::string_view Encoded(PyObject* text) {
  static char bytes[PATH_MAX];
  size_t size = 0;
  for (Py_ssize_t i = 0; i < PyUnicode_GET_LENGTH(text) && size + MB_LEN_MAX < sizeof bytes; ++i) {
    const int count = std::wctomb(bytes + size, static_cast<wchar_t>(PyUnicode_READ_CHAR(text, i)));
    if (count > 0) size += count;
  }
  return {bytes, size};
}

template <typename Predicate>
Place Innermost(Predicate is_wanted) {
  PyInterpreterState* const interpreter = PyInterpreterState_Main();
  if (interpreter == nullptr) return {};
  const PyThreadState* thread = PyInterpreterState_ThreadHead(interpreter);
  if (thread == nullptr) return {};
  // One that is about to start comes first.
  while (thread->next != nullptr) thread = thread->next;
  for (auto* frame = thread->current_frame; frame != nullptr; frame = frame->previous) {
    if (_PyFrame_IsIncomplete(frame)) continue;
    const PyCodeObject* const code = _PyFrame_GetCode(frame);
    if (!is_wanted(*code)) continue;
    return {Encoded(code->co_filename), PyUnstable_InterpreterFrame_GetLine(frame)};
  }
  return {};
}

}  // namespace

Place CurrentFunction() {
  return Innermost([](const PyCodeObject& /*code*/) { return true; });
}

Place CurrentStatement() {
  // The code of exec() has the same name, but no file.
  return Innermost([](const PyCodeObject& code) {
    return Encoded(code.co_name) == "<module>" && !Encoded(code.co_filename).starts_with('<');
  });
}

bool HasCallerIn(bool (*is_wanted)(std::string_view file)) {
  const Place place = Innermost([&](const PyCodeObject& code) {
    const std::string_view file = Encoded(code.co_filename);
    return file.starts_with('<') ? file == "<frozen importlib._bootstrap>" : is_wanted(file);
  });
  return !place.file.empty() && !place.file.starts_with('<');
}

}  // namespace preload
