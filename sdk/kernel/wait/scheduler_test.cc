#include "wait/scheduler.h"

#include <gtest/gtest.h>

#include <string>

#include "host/clock.h"
#include "system_call.h"
#include "testing/calls.h"
#include "thread/preemption.h"
#include "wait/timer.h"
#include "wait/wait_queue.h"

DECLARE_CALL(is_turn_over);

namespace kernel {
namespace {

TEST(Scheduler, KeepsOthersOutWhileTheHostHasSwitchedThreads) {
  std::string order;
  {
    const TestThread holder([&] {
      Lock();
      order += "in ";
      for (int turn = 0; turn < 5; ++turn) host::YieldThread();
      order += "out ";
      Unlock();
    });
    Lock();
    order += "next";
    Unlock();
  }
  EXPECT_EQ(order, "in out next");
}

TEST(Scheduler, CountsSleepAsIdleTime) {
  const TestThread sleeper([] {
    Lock();
    const Nanoseconds idle = IdleTime();
    const Nanoseconds used = CpuTime(*current_task);
    EXPECT_EQ(Block(host::Now() + kSecond, "a second"), -ETIMEDOUT);
    EXPECT_EQ(IdleTime() - idle, kSecond);
    EXPECT_EQ(CpuTime(*current_task), used);
    Unlock();
  });
}

TEST(Scheduler, CountsIdleTimeForATimerThatFiresDuringIt) {
  static Nanoseconds seen = 0;
  const TestThread sleeper([] {
    Lock();
    const Nanoseconds idle = IdleTime();
    Timer timer([](Timer&) { seen = IdleTime(); });
    timer.Start(host::Now() + kSecond);
    Block(host::Now() + 2 * kSecond, "two seconds");
    EXPECT_EQ(seen - idle, kSecond);
    Unlock();
  });
}

TEST(Scheduler, BeginsANewTimeSliceAfterIdleTime) {
  const TestThread sleeper([] {
    RestartTimeSlice();
    EXPECT_EQ(Call(__kernel_is_turn_over, 0), kTurnGoesOn);
    Lock();
    Block(host::Now() + 2 * kTimeSlice, "two time slices");
    Unlock();
    EXPECT_EQ(Call(__kernel_is_turn_over, 0), kTurnGoesOn);
  });
}

TEST(Scheduler, InterruptsOnlyInterruptibleWaits) {
  Lock();
  current_task->interrupted = true;
  EXPECT_EQ(Block(kNever, "a signal"), kRestart);
  EXPECT_EQ(Block(host::Now() + 1, "a deadline", Interruptible::kNo), -ETIMEDOUT);
  current_task->interrupted = false;
  Unlock();
}

TEST(Mutex, IsHeldAcrossABlock) {
  Mutex mutex;
  std::string order;
  const auto use = [&] {
    Lock();
    {
      const MutexLock lock(mutex);
      order += '(';
      Block(host::Now() + 1, "a moment");
      order += ')';
    }
    Unlock();
  };
  {
    const TestThread one(use);
    const TestThread other(use);
    use();
  }
  EXPECT_EQ(order, "()()()");
}

}  // namespace
}  // namespace kernel
