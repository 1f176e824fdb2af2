// Where Python is. These allocate no objects, so they also work while the thread has released the
// interpreter's lock for a system call.

#ifndef BACKTAB_PORTS_PYTHON_PRELOAD_FRAMES_H_
#define BACKTAB_PORTS_PYTHON_PRELOAD_FRAMES_H_

#include <string_view>

namespace preload {

struct Place {
  // It is empty outside of Python's code, and valid until the next call.
  std::string_view file;
  int line;
};

Place CurrentFunction();

// The statement of the innermost module that is being imported.
Place CurrentStatement();

// Whether code of such a file is running within the innermost import.
bool HasCallerIn(bool (*is_wanted)(std::string_view file));

}  // namespace preload

#endif  // BACKTAB_PORTS_PYTHON_PRELOAD_FRAMES_H_
