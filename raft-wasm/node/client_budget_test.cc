#include "raft-wasm/node/client_budget.h"

#include <gtest/gtest.h>

#include <vector>

namespace raftd {
namespace {

using Account = ClientBudget::Account;
using Accounts = std::vector<Account*>;

constexpr size_t kMiB = 1 << 20;
constexpr uint64_t kPatience = 3;

class ClientBudgetTest : public testing::Test {
 protected:
  void Hold(Account* account, size_t bytes) { budget_.Update(account, {.buffers = bytes}); }
  // Lets the patience run out, and returns the clients that are then to be disconnected.
  Accounts LosePatience() {
    for (uint64_t i = 0; i < kPatience; ++i) EXPECT_EQ(budget_.Tick(), Accounts());
    return budget_.Tick();
  }

  ClientBudget budget_{{.budget = 32 * kMiB, .hard_limit = 80 * kMiB, .reply = 32 * kMiB},
                       kPatience};
  Account hog_;
  Account first_;
  Account second_;
  Account third_;
};

TEST(ClientLimits, KeepTheDocumentedSizesByDefault) {
  for (const uint64_t max_memory : {uint64_t{0}, uint64_t{2} << 30}) {
    const ClientLimits limits = ClientLimits::For(max_memory, false);
    EXPECT_EQ(limits.request, 64 * kMiB);
    EXPECT_EQ(limits.reply, 256 * kMiB);
    EXPECT_GT(limits.hard_limit, 512 * kMiB);
  }
}

TEST(ClientLimits, ALowLimitKeepsTheLargestRequest) {
  EXPECT_EQ(ClientLimits::For(64 * kMiB, false).request, 64 * kMiB);
}

TEST_F(ClientBudgetTest, KeepsRoomForClientsThatHoldLittle) {
  EXPECT_EQ(budget_.Room(first_), 24 * kMiB);
  Hold(&hog_, 24 * kMiB);
  EXPECT_EQ(budget_.Room(hog_), 0U);
  EXPECT_EQ(budget_.Room(first_), kMiB);
  Hold(&hog_, 40 * kMiB);
  EXPECT_EQ(budget_.Room(first_), ClientBudget::kAllowance);
  Hold(&hog_, 100);
  EXPECT_EQ(budget_.total(), 0U);
}

TEST_F(ClientBudgetTest, LendsToOneClientAtATimeUntilItIsAnswered) {
  Hold(&hog_, 32 * kMiB);
  budget_.Wait(&first_, 9 * kMiB);
  budget_.Wait(&second_, 4 * kMiB);
  ASSERT_EQ(budget_.TakeWoken(), &first_);
  EXPECT_EQ(budget_.Room(first_), SIZE_MAX);
  Hold(&first_, 9 * kMiB);
  // The commands of a transaction are answered before it ends.
  budget_.Update(&first_, {.buffers = 9 * kMiB, .has_output = true, .in_transaction = true});
  budget_.Update(&first_, {.buffers = 9 * kMiB, .in_transaction = true});
  budget_.Update(&first_, {.buffers = kMiB, .in_flight = 9 * kMiB});
  EXPECT_EQ(budget_.Room(first_), 0U);
  EXPECT_EQ(budget_.TakeWoken(), nullptr);
  Hold(&first_, kMiB);
  EXPECT_EQ(budget_.TakeWoken(), &second_);
}

TEST_F(ClientBudgetTest, GivesFreedMemoryToTheSmallestNeedFirst) {
  Hold(&hog_, 32 * kMiB);
  budget_.Wait(&first_, 30 * kMiB);
  budget_.Wait(&second_, 30 * kMiB);
  budget_.Wait(&third_, 4 * kMiB);
  ASSERT_EQ(budget_.TakeWoken(), &first_);
  Hold(&hog_, 20 * kMiB);
  EXPECT_EQ(budget_.TakeWoken(), &third_);
  EXPECT_EQ(budget_.TakeWoken(), nullptr);
}

TEST_F(ClientBudgetTest, DisconnectsStalledClientsOnlyWhileOthersWait) {
  Account modest;
  Hold(&modest, kMiB);
  Hold(&hog_, 32 * kMiB);
  EXPECT_EQ(LosePatience(), Accounts());
  for (Account* const account : {&first_, &second_, &third_}) budget_.Wait(account, 9 * kMiB);
  ASSERT_EQ(budget_.TakeWoken(), &first_);
  Hold(&first_, 9 * kMiB);
  EXPECT_EQ(budget_.Tick(), Accounts{&hog_});
  Hold(&hog_, 0);
  budget_.Transferred(&first_, ClientBudget::kProgressBytes);
  // A trickle is no progress.
  budget_.Transferred(&first_, 1);
  EXPECT_EQ(LosePatience(), Accounts{&first_});
  Hold(&first_, 0);
  EXPECT_EQ(budget_.TakeWoken(), &third_);
}

TEST_F(ClientBudgetTest, DoesNotBlameAClientForASlowCluster) {
  budget_.Update(&hog_, {.in_flight = 32 * kMiB});
  budget_.Wait(&first_, 9 * kMiB);
  EXPECT_EQ(LosePatience(), Accounts());
  budget_.Update(&hog_, {.buffers = 32 * kMiB, .has_output = true});
  EXPECT_EQ(LosePatience(), Accounts{&hog_});
}

TEST_F(ClientBudgetTest, NamesTheLargestBuffersAtTheHardLimit) {
  budget_.Update(&hog_, {.in_flight = 40 * kMiB});
  Hold(&first_, 10 * kMiB);
  Hold(&second_, 30 * kMiB);
  EXPECT_EQ(budget_.Excessive(0), nullptr);
  Hold(&third_, kMiB);
  EXPECT_EQ(budget_.Excessive(0), &second_);
}

TEST_F(ClientBudgetTest, LetsOneClientHaveAReplyBeyondTheHardLimit) {
  for (Account* const account : {&first_, &second_}) {
    budget_.Excuse(*account, 90 * kMiB);
    Hold(account, 90 * kMiB);
    EXPECT_EQ(budget_.Excessive(0), account == &first_ ? nullptr : &second_);
  }
  Hold(&first_, 0);
  EXPECT_EQ(budget_.Excessive(0), &second_);
}

}  // namespace
}  // namespace raftd
