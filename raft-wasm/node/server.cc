#include "raft-wasm/node/server.h"

#include <algorithm>
#include <random>
#include <utility>

#include "raft-core/text.h"
#include "raft-wasm/node/administration.h"
#include "raft-wasm/redis/memory.h"
#include "raft-wasm/redis/reply.h"

namespace raftd {
namespace {

using raft::Cat;
using raft::LogLevel;
using raft::Status;
using raft::StatusCode;
using redis::Action;

// Between two signs of life to those who watch.
constexpr uint64_t kKeepAliveMs = 15'000;

// For recordings: how many keys a state may have whose hash is made, and how much memory the node
// may use then, as values may be large; and for which entries it is made while others follow.
constexpr size_t kMostHashedKeys = 10'000;
constexpr size_t kMostHashedMemory = 128 << 20;
constexpr uint64_t kHashEvery = 1024;

// When every node takes one of the largest requests at once, the leader holds about so many copies.
constexpr size_t kRequestCopies = 10;
// What a long reply leaves free of a heap that cannot grow.
constexpr size_t kSpareBytes = 16 << 20;

constexpr std::string_view kNotDone =
    "TRYAGAIN nothing was executed: no leader with a majority was reachable before the timeout";
constexpr std::string_view kUnknown =
    "UNCONFIRMED no majority answered before the timeout; the command may still take effect";
constexpr std::string_view kDiskFull =
    "MISCONF nothing was executed: the disk of this node is full; free space there";

uint64_t RandomNumber() {
  std::random_device device;
  return uint64_t{device()} << 32 | device();
}

HttpAccess HttpAccessFrom(const Options& options) {
  HttpAccess access = {options.http_allow_origin, options.recording_data, options.http_allow_hosts};
  access.allowed_hosts.push_back(options.own_address().host);
  access.allowed_hosts.push_back(options.ListenHost(options.http_bind));
  return access;
}

}  // namespace

Server::Server(const Options& options, raft::Logger* logger)
    : options_(options),
      logger_(logger),
      started_(Clock::now()),
      next_tick_(started_ + std::chrono::milliseconds(options.tick_ms)),
      context_{.origin = RandomNumber(),
               .max_memory = options.max_memory,
               .password = options.password,
               .connections = {}},
      database_(context_.origin),
      limit_table_(&database_),
      admission_(options.max_memory, &database_, this) {
  database_.set_max_memory(options.max_memory);
  database_.set_raise_reply_limit([this] { return LongestReply(); });
  context_.on_large_entry = [this] { HasLargeHeap(); };
  LimitSizes();
}

Server::~Server() = default;

Status Server::Start(const Options& options, raft::Env* env, raft::RandomSource* random,
                     raft::Logger* logger, std::unique_ptr<Server>* server) {
  std::unique_ptr<Server> started(new Server(options, logger));
  Descriptor peers;
  uint16_t port = 0;
  Status status =
      Listen({options.ListenHost(options.peer_bind), options.own_address().port}, &peers, &port);
  if (status.ok()) status = started->poller_.Open();
  if (status.ok()) {
    Descriptor clients;
    status =
        Listen({options.ListenHost(options.client_bind), options.client_port}, &clients, &port);
    started->clients_ = std::make_unique<ClientPort>(
        options, std::move(clients), &started->poller_, &started->context_, &started->database_,
        logger, [server = started.get()](Action action) { server->Execute(std::move(action)); });
  }
  if (status.ok() && options.http_port != 0) {
    Descriptor http;
    status = Listen({options.ListenHost(options.http_bind), options.http_port}, &http, &port);
    started->http_ =
        std::make_unique<HttpPort>(std::move(http), HttpAccessFrom(options),
                                   [server = started.get()] { return server->GetFacts(); });
  }
  if (status.ok()) {
    status = Member::Open(options, env, std::move(peers), started->context_.origin, started.get(),
                          random, logger, started->http_.get(), &started->member_);
  }
  if (status.ok()) *server = std::move(started);
  return status;
}

uint64_t Server::TakeTicks() {
  const Clock::time_point now = Clock::now();
  if (now < next_tick_) return 0;
  const auto tick = std::chrono::milliseconds(options_.tick_ms);
  const auto ticks = 1 + (now - next_tick_) / tick;
  next_tick_ += ticks * tick;
  return static_cast<uint64_t>(ticks);
}

Status Server::RunOnce() {
  polled_.Clear();
  clients_->Watch(&polled_);
  member_->Watch(&polled_);
  if (http_ != nullptr) http_->Watch(&polled_);
  Clock::time_point next = std::min(next_tick_, member_->next_work().value_or(next_tick_));
  if (http_ != nullptr) next = std::min(next, http_->next_work().value_or(next));
  const auto until_next = std::chrono::ceil<std::chrono::milliseconds>(next - Clock::now()).count();
  const int timeout_ms = busy_ ? 0 : static_cast<int>(std::max<int64_t>(until_next, 0));
  if (const Status status = poller_.Wait(&polled_, timeout_ms); !status.ok()) return status;

  // Time comes first: see Member::Tick.
  const uint64_t ticks = TakeTicks();
  if (ticks > 0) Tick(ticks);
  member_->Handle(polled_);
  if (http_ != nullptr) http_->Handle(polled_);
  if (ticks > 0 || database_.memory_limits().empty()) limit_table_.Publish(member_.get());
  admission_.Work();
  clients_->Handle(polled_);
  peak_memory_ = std::max<uint64_t>(peak_memory_, redis::UsedMemory());
  const Status status = member_->Work();
  if (member_->leader() != last_leader_) {
    last_leader_ = member_->leader();
    elections_ += last_leader_ != raft::kNoNode ? 1 : 0;
  }
  if (http_ != nullptr) {
    if (http_->recorder() != nullptr) Record(http_->recorder());
    http_->Flush();
  }
  clients_->Flush();
  const bool is_untidy = database_.Tidy();
  busy_ = is_untidy || member_->HasWork() || clients_->HasWork() || admission_.HasWork();
  return status;
}

void Server::Tick(uint64_t ticks) {
  ticks_ += ticks;
  member_->Tick(ticks);
  // One at a time: clients cannot make progress while this node does not run.
  clients_->Tick();
  if (admission_.WantsExpiredKeysFreed()) FreeExpired();
  if (http_ != nullptr && ticks_ >= next_keep_alive_ticks_) {
    next_keep_alive_ticks_ = ticks_ + kKeepAliveMs / options_.tick_ms;
    http_->KeepAlive();
  }
}

void Server::LimitSizes() {
  const bool is_tight = !has_large_heap_.value_or(!kHasSmallAddressSpace);
  context_.max_entry_bytes = ClientLimits::For(options_.max_memory, is_tight).request;
  context_.max_single_reply_bytes =
      ClientLimits::For(options_.max_memory, kHasSmallAddressSpace).reply;
  database_.set_max_reply_bytes(context_.max_single_reply_bytes);
}

bool Server::HasLargeHeap() {
  if (!kHasSmallAddressSpace) return true;
  const ClientLimits wide = ClientLimits::For(options_.max_memory, false);
  const ClientLimits tight = ClientLimits::For(options_.max_memory, true);
  if (wide.request == tight.request && wide.reply == tight.reply) return false;
  if (!has_large_heap_.has_value()) {
    const uint64_t requests = wide.request > tight.request ? kRequestCopies * wide.request : 0;
    has_large_heap_ = redis::CanUse(2 * options_.max_memory + requests + redis::kMaxReplySize);
    LimitSizes();
  }
  return *has_large_heap_;
}

size_t Server::LongestReply() {
  if (HasLargeHeap()) return redis::kMaxReplySize;
  // The size of the data includes more than a reply adds to it.
  auto bytes =
      static_cast<size_t>(std::min<uint64_t>(database_.used_bytes(), redis::kMaxReplySize));
  if (redis::HasGap(bytes + kRequestCopies * context_.max_entry_bytes)) return bytes;
  // Other replies can be read in parts, but one value has to be readable.
  bytes = std::min(bytes, redis::kMaxStringSize + 1024);
  while (bytes > kSpareBytes && !redis::HasGap(bytes + kSpareBytes)) bytes -= bytes / 8;
  return bytes;
}

void Server::FreeExpired() {
  redis::RequestHeader nothing;
  nothing.time_ms = WallClockMs();
  if (!database_.HasExpired(nothing.time_ms)) return;
  nothing.origin = context_.origin;
  nothing.ticket = ++context_.ticket;
  std::string data;
  redis::EncodeHeader(nothing, &data);
  admission_.Submit(nothing.ticket, std::move(data), false);
}

void Server::Execute(Action action) {
  if (action.kind != Action::Kind::kNode && Redirect(action.ticket)) return;
  if (action.kind == Action::Kind::kRead) {
    member_->Read(action.ticket);
  } else if (action.kind == Action::Kind::kWrite) {
    admission_.Submit(action.ticket, std::move(action.data), action.amplifies);
  } else {
    const auto facts = [this] {
      Facts all = GetFacts();
      // Except for the client that asks.
      all.blocked_clients = clients_->waiting_clients() - 1;
      return all;
    };
    std::string reply =
        Administer(action.arguments, action.protocol, action.ticket, facts, member_.get());
    if (!reply.empty()) clients_->Answer(action.ticket, {std::move(reply), {}});
  }
}

bool Server::Redirect(uint64_t ticket) {
  if (!options_.redirect || member_->IsLeader()) return false;
  const MemberAddress* const leader = member_->addresses().Find(member_->leader());
  if (leader == nullptr || leader->client.empty()) return false;
  // There are no slots: the leader has all of them.
  Refuse(ticket, Cat("MOVED 0 ", leader->client.host, ":", leader->client.port));
  return true;
}

void Server::Refuse(uint64_t ticket, std::string_view error) {
  redis::Result refused;
  refused.error = error;
  clients_->Answer(ticket, std::move(refused));
}

uint64_t Server::AskForBarrier() {
  member_->Read(++context_.ticket);
  return context_.ticket;
}

size_t Server::CountConnectedNodes() const {
  size_t count = 1;
  for (const raft::NodeId id : member_->membership().Members()) {
    if (id != options_.id && member_->transport().IsConnected(id)) ++count;
  }
  return count;
}

void Server::Record(Recorder* recorder) {
  // While nothing is written all nodes come to a rest at the same entry.
  const raft::Index applied = member_->replica()->applied().index;
  if (std::exchange(looked_at_, applied) == applied) HashState(applied);
  recorder->Look(member_->replica()->node()->raft(), GetFacts());
}

void Server::HashState(raft::Index index) {
  const bool is_large =
      database_.size() > kMostHashedKeys || redis::UsedMemory() > kMostHashedMemory;
  if (state_.index == index || is_large) return;
  state_ = {index, database_.Hash()};
}

Status Server::Apply(raft::Index index, std::string_view data, RequestId* request) {
  redis::Applied applied;
  const uint64_t used_before = database_.used_bytes();
  const Status status = database_.Apply(index, data, &applied);
  const uint64_t growth = std::max(database_.used_bytes(), used_before) - used_before;
  context_.ExpectReply(std::max<uint64_t>(data.size(), growth));
  admission_.Applied(applied.ticket);
  if (status.code() == StatusCode::kMalformed) {
    logger_->Log(LogLevel::kError, "entry ", index, " was skipped: ", status.message());
    return Status::Ok();
  }
  // While much is written, they can be compared only where all of them look.
  const bool recorded = http_ != nullptr && http_->recorder() != nullptr;
  if (recorded && index.value() % kHashEvery == 0) HashState(index);
  *request = applied.ticket;
  if (applied.ticket != 0) {
    ++writes_;
    clients_->Answer(applied.ticket, std::move(applied.result));
  }
  return status;
}

void Server::Ready(RequestId request) {
  admission_.Ready(request);
  clients_->Ready(request);
}

void Server::Fail(RequestId request, Failure failure) {
  ++failures_;
  const std::string_view not_done = failure == Failure::kDiskFull ? kDiskFull : kNotDone;
  Refuse(request, failure == Failure::kUnknown ? kUnknown : not_done);
  admission_.Failed(request, not_done);
}

void Server::KeepAddresses(std::string addresses) {
  database_.set_node_data(std::move(addresses));
  limit_table_.KeepMembers(member_->membership());
}

Status Server::Restore(raft::SnapshotReader* reader, std::string* addresses) {
  const Status status = database_.Restore(reader);
  *addresses = database_.node_data();
  context_.ExpectReply(database_.used_bytes());
  admission_.Applied(0);
  return status;
}

Facts Server::GetFacts() {
  Facts facts = member_->GetFacts();
  facts.uptime_s = static_cast<uint64_t>(
      std::chrono::duration_cast<std::chrono::seconds>(Clock::now() - started_).count());
  facts.client_port = options_.client_port;
  clients_->AddFacts(&facts);
  facts.used_memory = redis::UsedMemory();
  peak_memory_ = std::max(peak_memory_, facts.used_memory);
  facts.peak_memory = peak_memory_;
  facts.max_memory = options_.max_memory;
  facts.dataset_memory = database_.used_bytes();
  facts.cluster_max_memory = database_.memory_limit();
  facts.state = state_;
  facts.keys = database_.size();
  facts.expiring_keys = database_.expiring();
  facts.elections = elections_;
  facts.writes = writes_;
  facts.failures = failures_;
  return facts;
}

void Server::Stop() {
  if (stop_at_ticks_ != 0) return;
  // The successor is elected within an election timeout.
  stop_at_ticks_ = ticks_ + 2 * options_.election_ticks;
  clients_->StopAccepting();
  member_->HandOver();
}

bool Server::IsDone() const {
  if (stop_at_ticks_ == 0) return false;
  const bool others_go_on = !member_->IsLeader() && member_->leader() != raft::kNoNode;
  return ticks_ >= stop_at_ticks_ || member_->IsAlone() ||
         (others_go_on && clients_->waiting_requests() == 0);
}

}  // namespace raftd
