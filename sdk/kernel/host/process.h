// What the host knows of the process as a whole.

#ifndef BACKTAB_KERNEL_HOST_PROCESS_H_
#define BACKTAB_KERNEL_HOST_PROCESS_H_

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "base/containers.h"

namespace kernel::host {

// Writes to the host's standard error whatever descriptor 2 is, and allocates nothing.
void WriteDiagnostic(std::string_view text);

// These append strings that each end with a null byte, and return how many. Variables have the form
// NAME=value.
size_t AppendArguments(String& block);
size_t AppendEnvironment(String& block);

// Empty if the host names none.
String InitialDirectory();

// The main thread's stack, which the linker has placed.
uintptr_t MainStackBegin();
size_t MainStackSize();

// Tells backtab's shim that the exit or trap that follows stands for death by this signal.
void NoteFatalSignal(int number);

[[noreturn]] void Exit(int status);

}  // namespace kernel::host

#endif  // BACKTAB_KERNEL_HOST_PROCESS_H_
