#include "process/process.h"

namespace kernel {

constinit FirstProcess first_process;
constinit thread_local Process* current_process = &first_process;
constinit thread_local Thread* current_thread = &first_process.thread;

int ProcessId() { return CurrentProcess().id; }

}  // namespace kernel
