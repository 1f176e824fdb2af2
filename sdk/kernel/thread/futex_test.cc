#include "thread/futex.h"

#include <gtest/gtest.h>
#include <linux/futex.h>

#include <cerrno>
#include <climits>
#include <cstdint>

#include "base/time.h"
#include "host/clock.h"
#include "process/process.h"
#include "testing/calls.h"

DECLARE_CALL(futex_time64);
DECLARE_CALL(set_robust_list);

namespace kernel {
namespace {

template <typename... Arguments>
long Futex(uint32_t& word, int operation, Arguments... arguments) {
  return Call(__kernel_futex_time64, &word, operation, arguments...);
}

// A thread that has begun to wait on a word that is 0.
class Sleeper {
 public:
  explicit Sleeper(uint32_t& word, uint32_t bits = kAnyFutexBit)
      : runner_([this, &word, bits] {
          Thread thread(CurrentProcess(), *current_task, 1000);
          current_thread = &thread;
          EXPECT_EQ(Futex(word, FUTEX_WAIT_BITSET, 0, nullptr, nullptr, bits), 0);
          woken_ = true;
        }) {}

  bool Woken() const {
    LetOthersRun();
    return woken_;
  }

 private:
  bool woken_ = false;
  TestThread runner_;
};

TEST(Futex, DoesNotWaitIfTheWordHasChanged) {
  uint32_t word = 1;
  EXPECT_EQ(Futex(word, FUTEX_WAIT, 0), -EAGAIN);
}

TEST(Futex, RejectsBadArguments) {
  uint32_t words[2] = {};
  const Timespec invalid{0, kSecond};
  EXPECT_EQ(Call(__kernel_futex_time64, ToWord(words) + 1, FUTEX_WAKE, 1), -EINVAL);
  EXPECT_EQ(Futex(words[0], FUTEX_WAIT, 0, &invalid), -EINVAL);
  EXPECT_EQ(Futex(words[0], FUTEX_WAKE_BITSET, 1, 0, 0, 0), -EINVAL);
  EXPECT_EQ(Futex(words[0], FUTEX_WAKE | FUTEX_CLOCK_REALTIME, 1), -ENOSYS);
  EXPECT_EQ(Futex(words[0], FUTEX_REQUEUE, -1, 1, &words[1]), -EINVAL);
}

TEST(Futex, TimesOutAfterADurationOrAtAnInstantOfEitherClock) {
  uint32_t word = 0;
  const Nanoseconds start = host::Now();
  Timespec time{2, 0};
  EXPECT_EQ(Futex(word, FUTEX_WAIT, 0, &time), -ETIMEDOUT);
  EXPECT_EQ(host::Now(), start + 2 * kSecond);
  time = ToTimespec(start + 5 * kSecond);
  EXPECT_EQ(Futex(word, FUTEX_WAIT_BITSET, 0, &time, 0, 1), -ETIMEDOUT);
  EXPECT_EQ(host::Now(), start + 5 * kSecond);
  time = ToTimespec(host::WallClock() + kSecond);
  EXPECT_EQ(Futex(word, FUTEX_WAIT_BITSET | FUTEX_CLOCK_REALTIME, 0, &time, 0, 1), -ETIMEDOUT);
  EXPECT_EQ(host::Now(), start + 6 * kSecond);
  EXPECT_EQ(Futex(word, FUTEX_WAKE, 1), 0);
}

TEST(Futex, WakesTheOldestWaiterThatHasOneOfTheBits) {
  uint32_t word = 0;
  const Sleeper other_bit(word, 1);
  const Sleeper older(word, 2);
  const Sleeper newer(word, 6);
  EXPECT_EQ(Futex(word, FUTEX_WAKE_BITSET, 1, 0, 0, 2), 1);
  EXPECT_FALSE(other_bit.Woken());
  EXPECT_TRUE(older.Woken());
  EXPECT_FALSE(newer.Woken());
  EXPECT_EQ(Futex(word, FUTEX_WAKE, INT_MAX), 2);
}

TEST(Futex, RequeuesWaitersIfTheWordIsUnchanged) {
  uint32_t from = 0;
  uint32_t to = 0;
  const Sleeper woken(from);
  const Sleeper moved(from);
  const Sleeper left(from);
  EXPECT_EQ(Futex(from, FUTEX_CMP_REQUEUE, 1, 1, &to, 1), -EAGAIN);
  EXPECT_EQ(Futex(from, FUTEX_CMP_REQUEUE, 1, 1, &to, 0), 2);
  EXPECT_TRUE(woken.Woken());
  EXPECT_FALSE(moved.Woken());
  EXPECT_EQ(Futex(to, FUTEX_WAKE, INT_MAX), 1);
  EXPECT_TRUE(moved.Woken());
  EXPECT_EQ(Futex(from, FUTEX_REQUEUE, 0, INT_MAX, &from), 1);
  EXPECT_EQ(Futex(from, FUTEX_WAKE, INT_MAX), 1);
}

TEST(Futex, WakesASecondWordIfItsOldValueMeetsTheCondition) {
  uint32_t first = 0;
  uint32_t second = 0;
  const Sleeper sleeper(second);
  const int add = FUTEX_OP(FUTEX_OP_ADD, 5, FUTEX_OP_CMP_GT, 0);
  EXPECT_EQ(Futex(first, FUTEX_WAKE_OP, 1, 1, &second, add), 0);
  EXPECT_EQ(Futex(first, FUTEX_WAKE_OP, 1, 1, &second, add), 1);
  EXPECT_EQ(second, 10U);
}

TEST(Futex, HandsAnInheritingLockToItsWaiter) {
  uint32_t word = 0;
  EXPECT_EQ(Futex(word, FUTEX_LOCK_PI), 0);
  EXPECT_EQ(Futex(word, FUTEX_LOCK_PI), -EDEADLK);
  const TestThread waiter([&] {
    Thread thread(CurrentProcess(), *current_task, 1000);
    current_thread = &thread;
    EXPECT_EQ(Futex(word, FUTEX_UNLOCK_PI), -EPERM);
    EXPECT_EQ(Futex(word, FUTEX_TRYLOCK_PI), -EAGAIN);
    EXPECT_EQ(Futex(word, FUTEX_LOCK_PI), 0);
  });
  EXPECT_EQ(word, CurrentThread().id | kFutexHasWaiters);
  EXPECT_EQ(Futex(word, FUTEX_UNLOCK_PI), 0);
  EXPECT_EQ(word & kFutexOwner, 1000U);
}

TEST(RobustList, MarksOnlyTheThreadsOwnFutexesAndSurvivesACycle) {
  struct Entry {
    robust_list link;
    uint32_t word;
  };
  const auto self = static_cast<uint32_t>(CurrentThread().id);
  Entry foreign{{nullptr}, self + 1};
  Entry own{{&foreign.link}, self | kFutexHasWaiters};
  foreign.link.next = &own.link;
  const robust_list_head head{{&own.link}, offsetof(Entry, word), nullptr};
  EXPECT_EQ(Call(__kernel_set_robust_list, &head, sizeof head), 0);
  ReleaseRobustFutexes(CurrentThread());
  CurrentThread().robust_list = 0;
  EXPECT_EQ(own.word, kFutexHasWaiters | kFutexOwnerDied);
  EXPECT_EQ(foreign.word, self + 1);
}

}  // namespace
}  // namespace kernel
