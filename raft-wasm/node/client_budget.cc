#include "raft-wasm/node/client_budget.h"

#include <algorithm>
#include <functional>
#include <limits>

#include "raft-wasm/redis/call.h"
#include "raft-wasm/redis/connection.h"

namespace raftd {
namespace {

constexpr uint64_t kMiB = 1 << 20;
// In units of the patience with a stalled client.
constexpr uint64_t kLongestTurn = 6;
constexpr size_t kUnlimited = std::numeric_limits<size_t>::max();

uint64_t Left(uint64_t limit, uint64_t used) { return limit - std::min(limit, used); }

}  // namespace

ClientLimits ClientLimits::For(uint64_t max_memory, bool is_tight) {
  const uint64_t memory = max_memory == 0 ? uint64_t{1} << 60 : max_memory;
  const uint64_t request = is_tight ? std::max(memory / 16, 8 * kMiB) : redis::kMaxEntryBytes;
  const uint64_t reply =
      is_tight ? std::max(memory / 8, 16 * kMiB) : std::max(memory / 2, 32 * kMiB);
  ClientLimits limits;
  limits.budget = std::max(memory / (is_tight ? 8 : 4), 8 * kMiB);
  limits.hard_limit = limits.budget + limits.budget / 2 + reply;
  limits.request = static_cast<size_t>(std::min<uint64_t>(request, redis::kMaxEntryBytes));
  limits.reply = static_cast<size_t>(std::min<uint64_t>(reply, redis::kMaxReplySize));
  return limits;
}

void ClientBudget::Update(Account* account, const Usage& usage) {
  const size_t before = account->held();
  const bool was_in_flight = account->usage_.in_flight > 0 && !account->usage_.has_output;
  account->usage_ = usage;
  const size_t held = account->held();
  if (before > kAllowance) total_ -= before;
  if (held > kAllowance) total_ += held;
  // The time that the cluster takes is not the client's fault.
  if (before <= kAllowance || was_in_flight) account->progress_ticks_ = ticks_;
  if (before <= kAllowance && held > kAllowance) {
    account->place_ = holders_.size();
    holders_.push_back(account);
  } else if (before > kAllowance && held <= kAllowance) {
    holders_.back()->place_ = account->place_;
    holders_[account->place_] = holders_.back();
    holders_.pop_back();
  }
  if (account == excused_ && usage.buffers < excused_bytes_) {
    excused_ = nullptr;
    excused_bytes_ = 0;
  }
  if (account != borrower_) return;
  borrower_served_ |= account->is_busy();
  const bool is_answered = borrower_served_ && !account->is_busy() && !usage.in_transaction;
  if (is_answered || held == 0 || (before > kAllowance && held <= kAllowance)) borrower_ = nullptr;
}

void ClientBudget::Excuse(const Account& account, size_t reply_bytes) {
  if (reply_bytes <= limits_.reply || excused_ != nullptr) return;
  excused_ = &account;
  excused_bytes_ = reply_bytes;
}

void ClientBudget::Transferred(Account* account, size_t bytes) {
  account->transferred_ += bytes;
  if (account->transferred_ < kProgressBytes) return;
  account->transferred_ = 0;
  account->progress_ticks_ = ticks_;
}

size_t ClientBudget::Room(const Account& account) const {
  // A pipeline must not keep the borrower busy, and so in its place, for ever.
  if (&account == borrower_) return account.is_busy() ? 0 : kUnlimited;
  const uint64_t held = account.held();
  const uint64_t modest = std::min(Left(limits_.budget / 32, held), Left(limits_.budget, total_));
  const uint64_t room =
      std::max({Left(kAllowance, held), modest, Left(limits_.budget / 4 * 3, total_)});
  return static_cast<size_t>(std::min<uint64_t>(room, kUnlimited));
}

void ClientBudget::Wait(Account* account, size_t need) {
  if (account->waits() || account->is_busy()) return;
  account->turn_ = ++last_turn_;
  account->need_ = need;
  by_turn_.emplace(account->turn_, account);
  by_need_.emplace(std::pair(need, account->turn_), account);
}

void ClientBudget::StopWaiting(Account* account) {
  if (!account->waits()) return;
  by_turn_.erase(account->turn_);
  by_need_.erase({account->need_, account->turn_});
  account->turn_ = 0;
  account->progress_ticks_ = ticks_;
}

ClientBudget::Account* ClientBudget::FirstThatFits() const {
  Account* const first = by_need_.begin()->second;
  return Room(*first) >= first->need_ ? first : nullptr;
}

bool ClientBudget::CanWake() const {
  return !by_turn_.empty() && (borrower_ == nullptr || FirstThatFits() != nullptr);
}

ClientBudget::Account* ClientBudget::TakeWoken() {
  if (!CanWake()) return nullptr;
  Account* woken = nullptr;
  if (borrower_ == nullptr) {
    woken = (std::exchange(prefers_newest_, false) ? *by_turn_.rbegin() : *by_turn_.begin()).second;
    borrower_ = woken;
    borrower_served_ = false;
    borrowed_ticks_ = ticks_;
  } else {
    woken = FirstThatFits();
  }
  StopWaiting(woken);
  return woken;
}

ClientBudget::Account* ClientBudget::Excessive(size_t largest_request) const {
  const bool is_asking = borrower_ != nullptr && !borrower_->usage_.has_output;
  const size_t borrowed = is_asking ? std::min(borrower_->held(), largest_request) : 0;
  if (total_ <= limits_.hard_limit + excused_bytes_ + borrowed) return nullptr;
  Account* largest = nullptr;
  uint64_t most = kAllowance;
  for (Account* const holder : holders_) {
    const uint64_t bytes = Left(holder->usage_.buffers, (holder == excused_ ? excused_bytes_ : 0) +
                                                            (holder == borrower_ ? borrowed : 0));
    if (bytes <= most) continue;
    largest = holder;
    most = bytes;
  }
  return largest;
}

bool ClientBudget::IsStalled(const Account& account) const {
  const bool is_its_turn = account.usage_.has_output || account.usage_.in_flight == 0;
  return is_its_turn && !account.waits() && ticks_ - account.progress_ticks_ > patience_ticks_;
}

std::vector<ClientBudget::Account*> ClientBudget::Tick() {
  ++ticks_;
  std::vector<Account*> stalled;
  if (by_turn_.empty()) return stalled;
  // A borrower that has taken nothing has no use for its turn, and a slow one has had it.
  if (borrower_ != nullptr && (borrower_->held() <= kAllowance ||
                               ticks_ - borrowed_ticks_ > kLongestTurn * patience_ticks_))
    borrower_ = nullptr;
  uint64_t bytes = 0;
  for (Account* const holder : holders_) {
    if (holder == borrower_ || !IsStalled(*holder)) continue;
    stalled.push_back(holder);
    bytes += holder->held();
  }
  // The smallest may stay, as far as they leave most of the budget to the others.
  std::ranges::sort(stalled, std::greater(), &Account::held);
  size_t count = 0;
  for (; bytes > limits_.budget / 4; ++count) bytes -= stalled[count]->held();
  stalled.resize(count);
  if (borrower_ != nullptr && IsStalled(*borrower_)) {
    stalled.push_back(borrower_);
    prefers_newest_ = true;
  }
  return stalled;
}

}  // namespace raftd
