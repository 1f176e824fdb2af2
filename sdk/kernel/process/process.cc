#include "process/process.h"

namespace kernel {

constinit FirstProcess first_process;
constinit thread_local Process* current_process = &first_process;
constinit thread_local Thread* current_thread = &first_process.thread;

int ProcessId() { return CurrentProcess().id; }

Process* FindProcess(int id) {
  // Init's thread belongs to a process that is not listed, and has the first one's id.
  if (id == 0) return &CurrentProcess();
  for (Process* const process : Processes()) {
    if (process->id == id) return process;
  }
  return nullptr;
}

}  // namespace kernel
