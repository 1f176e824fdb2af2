// What a process was started with.

#ifndef BACKTAB_KERNEL_PROCESS_ARGUMENTS_H_
#define BACKTAB_KERNEL_PROCESS_ARGUMENTS_H_

#include <cstddef>
#include <string_view>

#include "base/containers.h"
#include "base/ref.h"

namespace kernel {

// They never change, and a child shares them with its parent.
struct Arguments : RefCounted {
  // The arguments and then the environment, each string with its null byte. They lie next to each
  // other, as on Linux, where programs overwrite both with their process title.
  String strings;
  size_t environment_start = 0;
  size_t argument_count = 0;
  size_t variable_count = 0;
  // The name by which the program was started.
  String path;
};

// Gets those of the node's first program from the host.
Arguments& LoadArguments();

// The same again.
const Arguments& FirstArguments();

// The last component of the path, which is the first name of the main thread.
std::string_view ProgramName(const Arguments& arguments);

// The calling process's arguments or environment, as they are now in its memory.
void AppendArgumentBlock(String& text);
void AppendEnvironmentBlock(String& text);

// The value of a variable in the first program's environment; empty if there is none.
std::string_view InitialVariable(std::string_view name);

// Asks the host for the absolute path of the directory that the program starts in.
String InitialWorkingDirectory();

}  // namespace kernel

#endif  // BACKTAB_KERNEL_PROCESS_ARGUMENTS_H_
