#include "raft-sim/simulated_node.h"

#include <algorithm>
#include <utility>

#include "raft-core/check.h"

namespace raft::sim {
namespace {

// The same for the command as it is sent and as it is applied.
std::string NameOf(const Command& command) {
  return command.kind == Command::Kind::kOpenSession
             ? command.value
             : Cat("command ", command.sequence, " of session ", command.session);
}

}  // namespace

SimulatedNode::SimulatedNode(const ReplicaOptions& options, size_t part_bytes, const Speeds& speeds,
                             uint64_t session_timeout_ms, uint64_t seed, Invariants* invariants,
                             Logger* logger)
    : options_(options),
      part_bytes_(part_bytes),
      speeds_(speeds),
      invariants_(invariants),
      logger_(logger),
      random_(seed),
      store_(session_timeout_ms) {}

Status SimulatedNode::Start(uint64_t now_us) {
  RAFT_CHECK(!up());
  const Status status =
      Replica::Open(disk_.get(), "data", options_, this, &random_, logger_, &replica_);
  if (!status.ok()) return status;
  next_tick_us_ = ClockUs(now_us) + kTickUs;
  invariants_->Restarted(protocol());
  return status;
}

void SimulatedNode::Stop(const std::optional<Survival>& survival) {
  replica_ = nullptr;
  waiting_.clear();
  if (survival.has_value()) disk_ = disk_->AfterPowerLoss(*survival);
}

uint64_t SimulatedNode::ClockUs(uint64_t now_us) const {
  return clock_us_ + (now_us - clock_set_us_) * speed_percent_ / 100;
}

void SimulatedNode::SetSpeed(uint64_t percent, uint64_t now_us) {
  clock_us_ = ClockUs(now_us);
  clock_set_us_ = now_us;
  speed_percent_ = percent;
}

void SimulatedNode::AdvanceClock(uint64_t now_us) {
  const uint64_t clock_us = ClockUs(now_us);
  if (clock_us < next_tick_us_) return;
  // More than an election timeout tells the node nothing new.
  const uint64_t due = 1 + (clock_us - next_tick_us_) / kTickUs;
  next_tick_us_ += due * kTickUs;
  const auto most = static_cast<uint64_t>(options_.config.election_ticks);
  for (uint64_t i = 0; i < std::min(due, most); ++i) replica_->Tick();
}

void SimulatedNode::Receive(const Message& message, uint64_t now_us) {
  AdvanceClock(now_us);
  // Others may not know yet that they were removed.
  const Status status = replica_->Receive(message);
  if (!status.ok() && status.code() != StatusCode::kPeerNotFound &&
      status.code() != StatusCode::kProposalDropped) {
    invariants_->Violate("node ", id(), " refused a message: ", status.message());
  }
}

void SimulatedNode::Ask(const Request& request, uint64_t now_us) {
  AdvanceClock(now_us);
  if (!request.command.has_value()) {
    const std::string context = Cat("read ", request.number, " of client ", request.client);
    waiting_[context] = request;
    replica_->ReadIndex(Bytes(context));
    return;
  }
  Command command = *request.command;
  command.time_ms = ClockUs(now_us) / 1000;
  if (replica_->Propose(EncodeCommand(command)).ok()) {
    waiting_[NameOf(command)] = request;
  } else {
    answers_.push_back(Answer::Refusal(request));
  }
}

Status SimulatedNode::Work() {
  Status status = replica_->Work();
  if (status.ok()) invariants_->Check(protocol());
  return status;
}

uint64_t SimulatedNode::BusyUs() const {
  const DiskTraffic& traffic = disk_->traffic();
  return TransferUs(traffic.written_bytes, speeds_.write_rate) +
         TransferUs(traffic.read_bytes, speeds_.read_rate) + traffic.syncs * speeds_.sync_us +
         TransferUs(restored_bytes_, speeds_.restore_rate);
}

uint64_t SimulatedNode::TakeBusyUs() {
  const uint64_t busy_us = BusyUs();
  disk_->ResetTraffic();
  restored_bytes_ = 0;
  return busy_us;
}

void SimulatedNode::Send(const Message& message) {
  invariants_->Check(protocol());
  invariants_->Sent(protocol(), message);
  messages_.push_back({message, BusyUs()});
}

void SimulatedNode::Apply(const Entry& entry) {
  invariants_->Applied(id(), entry);
  Command command;
  const Status decoded = DecodeCommand(entry.data.view(), &command);
  RAFT_CHECK(decoded.ok(), decoded.message());
  Answer answer;
  answer.result = store_.Apply(entry.index, command);
  answer.index = entry.index;
  AnswerWaiting(NameOf(command), std::move(answer));
}

void SimulatedNode::Read(const Bytes& context) {
  const std::string name(context.view());
  const auto request = waiting_.find(name);
  if (request == waiting_.end()) return;
  Answer answer;
  answer.value = store_.Get(request->second.key);
  AnswerWaiting(name, std::move(answer));
}

void SimulatedNode::AnswerWaiting(const std::string& name, Answer answer) {
  const auto request = waiting_.find(name);
  if (request == waiting_.end()) return;
  answer.client = request->second.client;
  answer.number = request->second.number;
  answers_.push_back(std::move(answer));
  waiting_.erase(request);
}

Status SimulatedNode::Save(SnapshotWriter* writer) { return writer->Append(store_.Encode()); }

std::unique_ptr<StateSaver> SimulatedNode::BeginSave(SnapshotWriter* writer) {
  invariants_->HasState(id(), replica_->applied().index, store_.Encode());
  last_snapshot_ = {SnapshotNote::Origin::kState, replica_->applied().index, store_.bytes()};
  return part_bytes_ == 0 ? nullptr : store_.BeginSave(part_bytes_, writer);
}

Status SimulatedNode::Restore(SnapshotReader* reader) {
  std::string state;
  Status status = ReadWholeState(reader, &state);
  if (status.ok()) status = store_.Decode(state);
  if (!status.ok()) return status;
  const Index index = reader->info().position.index;
  invariants_->HasState(id(), index, store_.Encode());
  restored_bytes_ += state.size();
  last_snapshot_ = {up() ? SnapshotNote::Origin::kLeader : SnapshotNote::Origin::kDisk, index,
                    store_.bytes()};
  return status;
}

}  // namespace raft::sim
