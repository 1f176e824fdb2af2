// One of three Raft nodes, whose state is a list of texts. `main` takes the node's number, and is
// the only thread that touches the replica.
#include "node.h"

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <memory>
#include <mutex>
#include <optional>
#include <random>
#include <utility>
#include <vector>

#include "peers.h"
#include "raft-core/seeded_random.h"
#include "raft-storage/posix_env.h"
#include "raft-storage/replica.h"

namespace {

using Clock = std::chrono::steady_clock;

constexpr std::chrono::milliseconds kTick(100);
constexpr std::chrono::seconds kSubmitTimeout(2);
constexpr size_t kLongestText = 65536;

// What the threads share.
std::mutex mutex;
std::condition_variable changed;
std::vector<raft::Message> inbox;
std::optional<raft::Bytes> proposal;
NodeStatus status;
// The entry that Submit waits for, and what has become of it.
std::string awaited;
std::optional<std::variant<uint32_t, const char*>> outcome;

void Settle(std::string_view entry, std::variant<uint32_t, const char*> result) {
  const std::scoped_lock lock(mutex);
  if (entry != awaited) return;
  outcome = result;
  changed.notify_all();
}

// An entry is a random number, which tells equal texts apart, a space and the text.
class List : public raft::Application {
 public:
  void Send(const raft::Message& message) override { SendToPeer(message); }
  void Apply(const raft::Entry& entry) override { Add(entry.data.view()); }

  raft::Status Save(raft::SnapshotWriter* writer) override { return writer->Append(state_); }

  // A list only grows, so a snapshot begins with what this node has.
  raft::Status Restore(raft::SnapshotReader* reader) override {
    std::string state;
    raft::Status result = ReadWholeState(reader, &state);
    while (result.ok() && state_.size() < state.size()) {
      uint32_t size = 0;
      std::memcpy(&size, &state[state_.size()], sizeof size);
      Add(std::string_view(state).substr(state_.size() + sizeof size, size));
    }
    return result;
  }

  uint32_t size() const { return size_; }

 private:
  void Add(std::string_view entry) {
    const auto size = static_cast<uint32_t>(entry.size());
    state_.append(reinterpret_cast<const char*>(&size), sizeof size).append(entry);
    OnCommit(++size_, entry.substr(entry.find(' ') + 1));
    Settle(entry, size_);
  }

  // The entries, each behind its size.
  std::string state_;
  uint32_t size_ = 0;
};

void Check(const raft::Status& result) {
  if (result.ok()) return;
  std::fprintf(stderr, "%s\n", result.message().c_str());
  std::_Exit(1);
}

void Receive(raft::Message message) {
  const std::scoped_lock lock(mutex);
  inbox.push_back(std::move(message));
  changed.notify_all();
}

}  // namespace

std::variant<uint32_t, const char*> Submit(std::string_view text) {
  if (text.size() > kLongestText) return "the text is longer than 64 KiB";
  std::random_device random;
  std::unique_lock lock(mutex);
  awaited = raft::Cat(random(), "-", random(), " ", text);
  proposal = raft::Bytes(awaited);
  outcome.reset();
  changed.notify_all();
  changed.wait_for(lock, kSubmitTimeout, [] { return outcome.has_value(); });
  return outcome.value_or("no majority has answered; the entry may still be committed");
}

NodeStatus GetStatus() {
  const std::scoped_lock lock(mutex);
  return status;
}

int main(int argc, char** argv) {
  if (argc != 2) return 2;
  raft::ReplicaOptions options;
  options.identity = {1, raft::NodeId(std::strtoull(argv[1], nullptr, 10))};
  options.first_members.voters = {raft::NodeId(1), raft::NodeId(2), raft::NodeId(3)};
  raft::SeededRandom random(std::random_device{}());
  raft::NullLogger logger;
  List list;
  std::unique_ptr<raft::Replica> replica;
  Check(raft::Replica::Open(raft::PosixEnv(), "raft", options, &list, &random, &logger, &replica));
  if (!Listen(Receive)) {
    std::perror("cannot listen");
    return 1;
  }
  for (Clock::time_point next_tick = Clock::now();;) {
    std::unique_lock lock(mutex);
    const raft::Node& node = *replica->node();
    status = {node.term().value(), static_cast<uint32_t>(node.leader().value()), list.size()};
    changed.wait_until(lock, next_tick, [] { return !inbox.empty() || proposal.has_value(); });
    const std::vector<raft::Message> messages = std::exchange(inbox, {});
    const std::optional<raft::Bytes> entry = std::exchange(proposal, std::nullopt);
    lock.unlock();

    // After a pause, the ticks of one election timeout are enough.
    const Clock::time_point now = Clock::now();
    next_tick = std::max(next_tick, now - kTick * node.config().election_ticks);
    for (; next_tick <= now; next_tick += kTick) replica->Tick();
    for (const raft::Message& message : messages) {
      const raft::Status result = replica->Receive(message);
      if (!result.ok()) std::fprintf(stderr, "%s\n", result.message().c_str());
    }
    if (entry && !replica->Propose(*entry).ok()) Settle(entry->view(), "there is no leader");
    Check(replica->Work());
  }
}
