#include "process/exit.h"

#include <utility>

#include "process/process.h"

namespace kernel {
namespace {

constinit ExitHook* hooks = nullptr;

}  // namespace

void AddExitHook(ExitHook& hook) {
  for (const ExitHook* added = hooks; added != nullptr; added = added->next) {
    if (added == &hook) return;
  }
  hook.next = std::exchange(hooks, &hook);
}

void RunExitHooks() {
  if (std::exchange(CurrentProcess().has_run_exit_hooks, true)) return;
  for (const ExitHook* hook = hooks; hook != nullptr; hook = hook->next) hook->run();
}

}  // namespace kernel
