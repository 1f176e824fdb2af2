#include "thread/reports.h"

#include <algorithm>
#include <string_view>

#include "host/threads.h"
#include "process/placement.h"
#include "process/process.h"

namespace kernel {

const Thread* FindHostThread(int number) {
  for (Process* const process : Processes()) {
    for (const Thread& thread : process->threads) {
      if (thread.task.host_thread == number) return &thread;
    }
  }
  return nullptr;
}

void LinkThreadReports() {}

HOST_EXPORT("backtab:thread-name") const char* backtab_thread_name(int number) {
  const Thread* const thread = FindHostThread(number);
  return thread != nullptr && thread->named ? thread->name : nullptr;
}

HOST_EXPORT("backtab:thread-wait") const char* backtab_thread_wait(int number) {
  constexpr std::string_view kStart = "waits for ";
  static constinit char clause[96] = {};
  const Thread* const thread = FindHostThread(number);
  if (thread == nullptr || !thread->task.blocked) return nullptr;
  const std::string_view purpose = thread->task.purpose;
  char* const rest = std::copy(kStart.begin(), kStart.end(), clause);
  *std::copy_n(purpose.begin(), std::min(purpose.size(), sizeof clause - kStart.size() - 1), rest) =
      '\0';
  return clause;
}

}  // namespace kernel
