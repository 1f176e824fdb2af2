// The host of the unit tests: cooperative threads, and a clock that advances only when all of them
// wait. It has no pollables.

#include <cstdio>
#include <deque>
#include <semaphore>
#include <thread>

#include "base/check.h"
#include "host/clock.h"
#include "host/poll.h"
#include "host/process.h"
#include "host/results.h"
#include "host/threads.h"

namespace kernel::host {
namespace {

Nanoseconds now = kSecond;
Nanoseconds alarm = kNever;

// A thread runs only after it has acquired its semaphore, so one runs at a time.
std::deque<std::binary_semaphore> turns = [] {
  std::deque<std::binary_semaphore> main_thread;
  main_thread.emplace_back(0);
  return main_thread;
}();
std::deque<int> runnable;
thread_local int current = 0;

void RunNext() {
  if (runnable.empty()) Panic("deadlock: every thread of the test waits");
  std::binary_semaphore& turn = turns[runnable.front()];
  runnable.pop_front();
  turn.release();
}

}  // namespace

int CreateThread(ThreadStart* start) {
  const auto number = static_cast<int>(turns.size());
  std::binary_semaphore* const turn = &turns.emplace_back(0);
  std::thread([=] {
    turn->acquire();
    current = number;
    start->run(start);
    RunNext();
  }).detach();
  return number;
}

int CurrentThread() { return current; }

void SuspendThread() {
  std::binary_semaphore& turn = turns[current];
  RunNext();
  turn.acquire();
}

void ResumeThread(int thread) { runnable.push_back(thread); }

void YieldThread() {
  ResumeThread(current);
  SuspendThread();
}

Nanoseconds Now() { return now; }

Nanoseconds MonotonicResolution() { return 1; }

Nanoseconds WallClock() { return 1'700'000'000 * kSecond + now; }

Nanoseconds WallClockResolution() { return 1; }

bool HasPollSet() { return true; }

bool HasNewWatches() { return false; }

bool HasForegroundWatch() { return alarm != kNever; }
bool CanBeWoken() { return HasForegroundWatch(); }

void SetAlarm(Nanoseconds deadline) { alarm = deadline; }

bool Collect() { return false; }

void Await() {
  while (!runnable.empty()) YieldThread();
  if (alarm == kNever) Panic("deadlock: the test waits, and no timer is running");
  if (alarm > now) now = alarm;
  alarm = kNever;
}

void ForgetDestination() {}

void WriteDiagnostic(std::string_view text) { std::fwrite(text.data(), 1, text.size(), stderr); }

}  // namespace kernel::host
