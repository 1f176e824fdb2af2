// What the host needs to serve a program's own imports (docs/internals/process-reference.md).
// shim/src/wasi/interfaces/process-imports.ts is the other end. It calls the exports on a thread
// that is in its program.

#include "host/threads.h"
#include "run_call.h"
#include "shared/mm/instance.h"
#include "shared/process/program_thread.h"
#include "wait/host_event.h"

namespace kernel {
namespace {

// Only the end of the thread interrupts this.
long AwaitImport(host::Pollable answer) {
  WaitQueue waiters;
  HostEvent event(waiters, kReadable);
  event.Reset(answer);
  while (!current_task->killed && !event.Check()) {
    waiters.Wait(kReadable, kNever, "an import", Interruptible::kNo);
  }
  return 0;
}

}  // namespace

// Waits for a pollable, and drops it. As with a linked kernel, signal handlers wait for the import.
// A direct call runs none at its end, where the host's frame would keep them from forking.
DIRECT_CALL(await_import, (host::Pollable answer)) {
  const long arguments[] = {answer, 0, 0, 0, 0, 0};
  return RunCall(*current_task, Handle<AwaitImport>, nullptr, arguments);
}

HOST_EXPORT("backtab:address-space") const AddressSpace* backtab_address_space() {
  return Self().memory.get();
}

// Takes an index in the kernel's function table.
HOST_EXPORT("backtab:watch-address-spaces")
void backtab_watch_address_spaces(AddressSpace::Watcher watcher) {
  AddressSpace::watcher = watcher;
}

// The host's stores pass no write barrier.
HOST_EXPORT("backtab:note-write") void backtab_note_write(UserAddress address, size_t size) {
  if (size > 0) Self().memory->residence().instance->NoteWrite({address, address + size});
}

}  // namespace kernel
