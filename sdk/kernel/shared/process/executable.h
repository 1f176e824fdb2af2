// Finding what execve starts: a program, or the interpreter of a script.

#ifndef BACKTAB_KERNEL_SHARED_PROCESS_EXECUTABLE_H_
#define BACKTAB_KERNEL_SHARED_PROCESS_EXECUTABLE_H_

#include "shared/process/shared_process.h"

namespace kernel {

// The strings of execve while a script may still change them.
struct Command {
  Vector<String> arguments;
  Vector<String> environment;
  // The name that the caller gave.
  String path;
};

struct Executable {
  Ref<Image> image;
  // As in Process.
  Ref<File> file;
};

// Takes the descriptor and the flags of execveat. For a script, puts the interpreter and the
// script's name in front of the arguments. Returns 0 or a negative errno.
long FindExecutable(int descriptor, int flags, Command& command, Executable& executable);

}  // namespace kernel

#endif  // BACKTAB_KERNEL_SHARED_PROCESS_EXECUTABLE_H_
