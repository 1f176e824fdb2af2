// This file has no coroutine, so that link-time optimization can inline its functions.
#include "support.h"

#include <stdio.h>

namespace {

unsigned long long digest;
unsigned state;

unsigned Below(unsigned limit) {
  state = state * 1103515245 + 12345;
  return (state >> 16) % limit;
}

}  // namespace

std::coroutine_handle<> ready;
thread_local Tally tally;

Tally::Tally() : count(7) {}

void Trace(unsigned long long event) { digest = (digest ^ event) * 0x100000001b3; }

bool Chance() noexcept { return Below(3) == 0; }

unsigned Work(unsigned event) {
  Trace(event);
  const unsigned outcome = Below(9);
  if (outcome == 0) throw Busy{event};
  if (outcome == 1) throw Broken{event};
  return event + outcome;
}

unsigned WorkOrJump(unsigned event, jmp_buf target) {
  if (Below(4) == 0) longjmp(target, 1);
  return Work(event);
}

unsigned Run(Task task) {
  for (ready = task.handle; !task.handle.done(); ready.resume()) {
    if (Below(30) == 0) return 0;
  }
  return task.await_resume();
}

void Check(const char* name, unsigned (*function)()) {
  digest = state = 1;
  for (int round = 0; round < 50; ++round) {
    try {
      Trace(function());
    } catch (const Busy& busy) {
      Trace(busy.code);
    } catch (const Broken& broken) {
      Trace(~broken.code);
    }
    Trace(std::uncaught_exceptions() > 0 || std::current_exception());
  }
  printf("%s %016llx\n", name, digest);
  fflush(stdout);
}
