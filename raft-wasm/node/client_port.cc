#include "raft-wasm/node/client_port.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <sys/resource.h>
#include <sys/socket.h>

#include <algorithm>
#include <chrono>
#include <cstring>
#include <memory>
#include <new>
#include <utility>

#include "raft-wasm/redis/memory.h"

namespace raftd {
namespace {

using redis::Action;

// Requests of one client per round, so that none waits long for a client that sends many; and what
// of its requests may wait for the cluster.
constexpr int kMaxActionsPerRound = 1000;
constexpr size_t kMaxWaitingBytes = 8 << 20;
// What a request takes while it waits, besides its data.
constexpr size_t kRequestOverhead = 256;
// How long a client may hold memory without progress while others wait for it.
constexpr uint64_t kPatienceMs = 5000;

// Descriptors that clients may not take: for files, other nodes and the HTTP port.
constexpr rlim_t kOtherDescriptors = 384;

constexpr std::string_view kTooManyClients = "-ERR max number of clients reached\r\n";
constexpr std::string_view kNoGap =
    "TRYAGAIN nothing was executed: this node has no memory for so long a reply now; retry, or ask "
    "for less";
// The heap is trusted to have room for a reply of this size.
constexpr size_t kShortReply = 1 << 20;

// At most `wanted`. A reply that grows needs its old and its new buffer at once.
size_t LongestPossibleReply(size_t wanted) {
  const auto take = [](size_t bytes) {
    return std::unique_ptr<void, void (*)(void*)>(operator new(bytes, std::nothrow),
                                                  operator delete);
  };
  for (; wanted > kShortReply; wanted -= wanted / 4) {
    const auto grown = take(wanted + wanted / 2);
    if (grown != nullptr && take(wanted) != nullptr) break;
  }
  return wanted;
}

// How many of the wanted clients there can be: a node that cannot open its files has to end.
uint64_t LimitClients(uint64_t wanted) {
  rlimit limit = {};
  if (getrlimit(RLIMIT_NOFILE, &limit) != 0) return wanted;
  const rlim_t needed = wanted + kOtherDescriptors;
  if (limit.rlim_cur < needed) {
    const rlimit raised = {std::min(needed, limit.rlim_max), limit.rlim_max};
    if (setrlimit(RLIMIT_NOFILE, &raised) == 0) limit = raised;
  }
  return std::min<uint64_t>(wanted,
                            limit.rlim_cur - std::min(kOtherDescriptors, limit.rlim_cur / 2));
}

// One end of a connection as IP:PORT; `query` is getpeername or getsockname.
std::string AddressText(const Descriptor& socket, int (*query)(int, sockaddr*, socklen_t*)) {
  sockaddr_storage storage = {};
  socklen_t size = sizeof storage;
  if (query(socket.get(), reinterpret_cast<sockaddr*>(&storage), &size) != 0) return "?:0";
  sockaddr_in v4 = {};
  sockaddr_in6 v6 = {};
  std::memcpy(&v4, &storage, sizeof v4);
  std::memcpy(&v6, &storage, sizeof v6);
  const bool is_v4 = storage.ss_family == AF_INET;
  char host[INET6_ADDRSTRLEN] = "?";
  inet_ntop(storage.ss_family, is_v4 ? static_cast<void*>(&v4.sin_addr) : &v6.sin6_addr, host,
            sizeof host);
  return Endpoint{host, ntohs(is_v4 ? v4.sin_port : v6.sin6_port)}.ToString();
}

}  // namespace

uint64_t WallClockMs() {
  return static_cast<uint64_t>(std::chrono::duration_cast<std::chrono::milliseconds>(
                                   std::chrono::system_clock::now().time_since_epoch())
                                   .count());
}

struct ClientPort::Client : ClientBudget::Account {
  Client(Descriptor accepted, redis::ConnectionContext* context)
      : socket(std::move(accepted)),
        connection(std::make_unique<redis::Connection>(
            context,
            redis::SocketInfo{AddressText(socket, getpeername), AddressText(socket, getsockname),
                              socket.get(), WallClockMs()})),
        id(connection->id()) {}

  bool IsOpen() const { return connection != nullptr; }
  bool HasOutput() const { return !connection->output().empty(); }
  bool IsDone() const {
    const bool is_answered = !ready && waiting == 0 && !waits();
    return (closing || (input_ended && is_answered)) && !HasOutput();
  }

  Descriptor socket;
  std::unique_ptr<redis::Connection> connection;
  const uint64_t id;
  // How many requests wait for the cluster, and how large they are.
  size_t waiting = 0;
  size_t waiting_bytes = 0;
  // The data of its read, of which it has one at a time, and the ticket once it may be executed.
  std::string read;
  uint64_t due_read = 0;
  // The events that the poller watches for.
  int watched = 0;
  // Whether it is in active_.
  bool active = false;
  // Whether the connection may have something to do.
  bool ready = false;
  bool readable = false;
  bool input_ended = false;
  bool closing = false;
  bool blocked = false;
};

ClientPort::ClientPort(const Options& options, Descriptor listener, Poller* poller,
                       redis::ConnectionContext* context, redis::Database* database,
                       raft::Logger* logger, Execute execute)
    : max_clients_(LimitClients(options.max_clients)),
      listener_(std::move(listener)),
      poller_(poller),
      context_(context),
      database_(database),
      logger_(logger),
      execute_(std::move(execute)),
      budget_(ClientLimits::For(options.max_memory, kHasSmallAddressSpace),
              kPatienceMs / options.tick_ms + 1) {}

ClientPort::~ClientPort() = default;

void ClientPort::Watch(PollSet* polled) {
  listening_ = !stopped_ && !exhausted_;
  if (listening_) listener_place_ = polled->Add(listener_.get(), POLLIN);
}

void ClientPort::Tick() {
  exhausted_ = false;
  for (ClientBudget::Account* const stalled : budget_.Tick()) {
    Evict(stalled, "it made no progress while other clients waited for memory");
  }
}

void ClientPort::Handle(const PollSet& polled) {
  if (listening_ && polled.IsReadable(listener_place_)) Accept();
  for (const Poller::Event& event : poller_->events()) {
    Client* const client = clients_.find(event.key)->second.get();
    if (event.writable) client->blocked = false;
    if (event.readable) client->readable = client->ready = true;
    Activate(client);
  }
  // Before the others, which would take the memory that these have waited for.
  for (int woken = 0; woken < kMaxActionsPerRound && budget_.CanWake(); ++woken) {
    auto* const client = static_cast<Client*>(budget_.TakeWoken());
    Activate(client);
    Serve(client);
  }
  // Serving one client may add others to the list.
  for (size_t i = 0; i < active_.size(); ++i) {  // NOLINT(modernize-loop-convert)
    if (active_[i]->ready) Serve(active_[i]);
  }
}

void ClientPort::Accept() {
  while (true) {
    Descriptor accepted = raftd::Accept(listener_, &exhausted_);
    if (!accepted.ok()) return;
    if (clients_.size() >= max_clients_) {
      Output refusal;
      *refusal.buffer() = kTooManyClients;
      refusal.Send(accepted);
      continue;
    }
    auto client = std::make_unique<Client>(std::move(accepted), context_);
    Activate(client.get());
    const uint64_t id = client->id;
    clients_.emplace(id, std::move(client));
  }
}

void ClientPort::Activate(Client* client) {
  if (!std::exchange(client->active, true)) active_.push_back(client);
}

void ClientPort::Serve(Client* client) {
  const uint64_t now_ms = WallClockMs();
  client->ready = true;
  for (int taken = 0; client->IsOpen() && !client->waits(); ++taken) {
    if (taken == kMaxActionsPerRound) return;
    if (client->due_read != 0) {
      if (Read(client)) continue;
      break;
    }
    const size_t room = budget_.Room(*client);
    const bool is_busy = client->waiting > 0 || client->HasOutput();
    if (client->waiting_bytes >= kMaxWaitingBytes || (room == 0 && is_busy)) break;
    const size_t unsent = client->connection->unsent_bytes();
    Action action = client->connection->Next(now_ms, room);
    // The connection answers some commands itself.
    budget_.Excuse(*client, client->connection->unsent_bytes() - unsent);
    client->closing = action.kind == Action::Kind::kClose;
    if (action.kind != Action::Kind::kNone && !client->closing) {
      Begin(client, std::move(action));
      continue;
    }
    CountAndLimit(client);
    if (!client->IsOpen()) break;
    if (const size_t need = client->connection->need(); need > 0) {
      budget_.Wait(client, need);
      break;
    }
    if (!Receive(client)) break;
  }
  // An answer, the socket or the budget makes it ready again.
  client->ready = false;
}

bool ClientPort::Receive(Client* client) {
  if (!client->readable || client->input_ended || !client->connection->WantsInput()) return false;
  const size_t most = std::max(budget_.Room(*client), client->connection->expected_input());
  if (most == 0) {
    budget_.Wait(client, ClientBudget::kAllowance);
    return false;
  }
  client->readable = false;
  input_.clear();
  const Transfer outcome = raftd::Receive(client->socket, &input_, most);
  client->input_ended = outcome == Transfer::kEnded;
  if (outcome == Transfer::kFailed) Close(client);
  if (outcome != Transfer::kDone) return false;
  budget_.Transferred(client, input_.size());
  client->connection->Receive(input_);
  return true;
}

void ClientPort::Begin(Client* client, Action action) {
  const bool reads = action.kind == Action::Kind::kRead;
  if (reads) client->read = std::move(action.data);
  if (reads && action.stale) {
    client->due_read = action.ticket;
    return Count(client);
  }
  const size_t bytes = kRequestOverhead + (reads ? 0 : action.data.size());
  waiting_.emplace(action.ticket, Waiting{client, bytes, reads});
  if (client->waiting++ == 0) ++waiting_clients_;
  client->waiting_bytes += bytes;
  Count(client);
  execute_(std::move(action));
}

bool ClientPort::Read(Client* client) {
  const size_t room = budget_.Room(*client);
  const auto is_left_out = [](const redis::Result& result) {
    return result.reply.empty() && result.rest_size > 0;
  };
  // A heap that is nearly as large as it can get may have no gap for a long reply.
  const bool is_tight = kHasSmallAddressSpace && room > kShortReply && context_->max_memory != 0 &&
                        redis::UsedMemory() > context_->max_memory;
  redis::Result result =
      database_->Read(WallClockMs(), client->read, is_tight ? kShortReply : room);
  if (is_tight && is_left_out(result)) {
    result =
        database_->Read(WallClockMs(), client->read,
                        LongestPossibleReply(std::min(room, context_->max_single_reply_bytes)));
  }
  if (is_left_out(result) && room == SIZE_MAX) {
    result = {};
    result.error = kNoGap;
  } else if (is_left_out(result)) {
    // The size of the reply is unknown. Doubling keeps the attempts few.
    budget_.Wait(client,
                 std::max(room + std::min(room, SIZE_MAX - room), ClientBudget::kAllowance));
    return false;
  }
  ++reads_;
  std::string().swap(client->read);
  budget_.Excuse(*client, result.reply.size());
  client->connection->Complete(std::exchange(client->due_read, 0), std::move(result));
  CountAndLimit(client);
  return true;
}

ClientPort::Client* ClientPort::Settle(uint64_t ticket, bool* reads) {
  const auto found = waiting_.find(ticket);
  if (found == waiting_.end()) return nullptr;
  Client* const client = found->second.client;
  *reads = found->second.reads;
  client->waiting_bytes -= found->second.bytes;
  if (--client->waiting == 0) --waiting_clients_;
  waiting_.erase(found);
  Activate(client);
  client->ready = true;
  if (client->IsOpen()) return client;
  Count(client);
  return nullptr;
}

void ClientPort::Answer(uint64_t ticket, redis::Result result) {
  bool reads = false;
  Client* const client = Settle(ticket, &reads);
  if (client == nullptr) return;
  if (reads) std::string().swap(client->read);
  budget_.Excuse(*client, result.reply.size());
  client->connection->Complete(ticket, std::move(result));
  CountAndLimit(client);
}

void ClientPort::Ready(uint64_t ticket) {
  bool reads = false;
  Client* const client = Settle(ticket, &reads);
  if (client == nullptr) return;
  if (!reads) {
    client->connection->Complete(ticket, {"+OK\r\n", {}});
    return CountAndLimit(client);
  }
  // A read that is executed later is as linearizable as one that is executed now.
  client->due_read = ticket;
  Count(client);
  Read(client);
}

void ClientPort::Send(Client* client) {
  while (client->HasOutput() && !client->blocked) {
    size_t sent = 0;
    const Transfer outcome = raftd::Send(client->socket, client->connection->output(), &sent);
    if (outcome == Transfer::kFailed) return Close(client);
    client->blocked = outcome == Transfer::kBlocked;
    if (sent == 0) continue;
    client->connection->Sent(sent);
    client->ready = true;
    budget_.Transferred(client, sent);
    Count(client);
  }
}

void ClientPort::Flush() {
  std::erase_if(active_, [this](Client* client) {
    if (client->IsOpen()) Send(client);
    if (client->IsOpen() && client->IsDone()) Close(client);
    if (client->IsOpen()) {
      // Input that has to stay in the socket would be reported in every round.
      const bool listens = !client->input_ended && (!client->readable || client->ready);
      const int events = (listens ? POLLIN : 0) | (client->HasOutput() ? POLLOUT : 0);
      const int before = std::exchange(client->watched, events);
      if (!poller_->Watch(client->socket, client->id, before, events)) Close(client);
    }
    if (client->IsOpen() && client->ready) return false;
    client->active = false;
    if (!client->IsOpen() && client->waiting == 0) clients_.erase(uint64_t{client->id});
    return true;
  });
}

void ClientPort::Count(Client* client) {
  ClientBudget::Usage usage;
  usage.in_flight = client->waiting_bytes;
  if (client->IsOpen()) {
    usage.buffers = client->connection->memory() + client->read.size();
    usage.has_output = client->HasOutput();
    usage.in_transaction = client->connection->has_queued_commands();
  }
  budget_.Update(client, usage);
}

void ClientPort::CountAndLimit(Client* client) {
  Count(client);
  while (ClientBudget::Account* const largest = budget_.Excessive(context_->max_entry_bytes)) {
    Evict(largest, "it held most of the memory for clients, which was used up");
  }
}

void ClientPort::Evict(ClientBudget::Account* account, const char* reason) {
  auto* const client = static_cast<Client*>(account);
  logger_->Log(raft::LogLevel::kWarning, "client ", client->id, " was disconnected: ", reason,
               "; a higher --max-memory gives clients more");
  ++evictions_;
  Close(client);
}

void ClientPort::Close(Client* client) {
  client->socket.Reset();
  client->connection.reset();
  std::string().swap(client->read);
  budget_.StopWaiting(client);
  Count(client);
  Activate(client);
}

void ClientPort::AddFacts(Facts* facts) const {
  facts->clients = context_->connections.size();
  facts->max_clients = max_clients_;
  facts->client_memory = budget_.total();
  facts->evicted_clients = evictions_;
  facts->waiting = waiting_.size();
  facts->connections = context_->connection_id;
  facts->commands = context_->commands;
  facts->reads = reads_;
}

}  // namespace raftd
