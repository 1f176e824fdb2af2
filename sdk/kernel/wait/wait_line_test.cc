#include "wait/wait_line.h"

#include <gtest/gtest.h>

#include <list>
#include <vector>

#include "host/clock.h"
#include "system_call.h"
#include "testing/calls.h"

namespace kernel {
namespace {

class WaitLineTest : public testing::Test {
 protected:
  // Starts a thread that waits for an item, and takes it unless it only looks.
  Task& StartTaker(bool only_looks = false, Nanoseconds deadline = kNever) {
    Task* task = nullptr;
    const auto number = static_cast<int>(threads_.size());
    threads_.emplace_back([=, this, &task] {
      task = current_task;
      Lock();
      {
        WaitLine::Place place;
        long result = 0;
        for (; items_ == 0 && result == 0; ++wakes_)
          result = place.Wait(line_, deadline, "an item");
        if (result == 0 && !only_looks) {
          --items_;
          served_.push_back(number);
        }
      }
      Unlock();
    });
    return *task;
  }

  // Adds items with a single notification, and calls `meanwhile` before any thread runs.
  void Offer(int count, const std::function<void()>& meanwhile = [] {}) {
    Lock();
    items_ += count;
    queue_.Notify();
    meanwhile();
    for (size_t i = 0; i <= threads_.size(); ++i) Yield();
    Unlock();
  }

  void TearDown() override {
    Offer(static_cast<int>(threads_.size()));
    threads_.clear();
    EXPECT_TRUE(queue_.empty());
  }

  int items_ = 0;
  int wakes_ = 0;
  std::vector<int> served_;
  WaitQueue queue_;
  WaitLine line_{queue_, kAllEvents,
                 [](void* items, Events) { return *static_cast<int*>(items) > 0; }, &items_};
  std::list<TestThread> threads_;
};

TEST_F(WaitLineTest, WakesOneThreadForEachItemInTheOrderOfArrival) {
  for (int i = 0; i < 10; ++i) StartTaker();
  Offer(1);
  EXPECT_EQ(wakes_, 1);
  Offer(3);
  EXPECT_EQ(wakes_, 4);
  EXPECT_EQ(served_, (std::vector{0, 1, 2, 3}));
}

TEST_F(WaitLineTest, AThreadThatWasWokenInVainKeepsItsTurn) {
  for (int i = 0; i < 2; ++i) StartTaker();
  Offer(0);
  Offer(1);
  EXPECT_EQ(served_, std::vector{0});
}

TEST_F(WaitLineTest, AThreadThatLeavesTheItemWakesTheNext) {
  StartTaker(true);
  StartTaker();
  Offer(1);
  EXPECT_EQ(served_, std::vector{1});
}

TEST_F(WaitLineTest, AThreadThatIsInterruptedAfterItsWakeUpWakesTheNext) {
  Task& first = StartTaker();
  StartTaker();
  Offer(1, [&] { first.interrupted = true; });
  EXPECT_EQ(served_, std::vector{1});
}

TEST_F(WaitLineTest, AThreadThatHasTimedOutGetsNoWakeUp) {
  const Nanoseconds deadline = host::Now() + 1000 * kSecond;
  StartTaker(false, deadline);
  StartTaker();
  Lock();
  Block(deadline, "the test's deadline");
  ++items_;
  queue_.Notify();
  Unlock();
  threads_.clear();
  EXPECT_EQ(served_, std::vector{1});
}

TEST_F(WaitLineTest, NoItemWaitsForAThreadThatIsStoppedBeforeOrAfterItsWakeUp) {
  Task& first = StartTaker();
  Task& second = StartTaker();
  StartTaker();
  first.stopped = true;
  Offer(1, [&] { second.stopped = true; });
  EXPECT_EQ(served_, std::vector{2});
  Offer(2, [&] {
    for (Task* const task : {&first, &second}) {
      task->stopped = false;
      Wake(*task);
    }
  });
  EXPECT_EQ(served_, (std::vector{2, 0, 1}));
}

}  // namespace
}  // namespace kernel
