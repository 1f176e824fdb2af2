#include "raft-wasm/redis/connection.h"

#include <algorithm>
#include <optional>
#include <utility>

namespace redis {
namespace {

// What may wait in memory for one client.
constexpr size_t kMaxOutputBytes = 1 << 20;
// Replies count towards the budget for clients, which those without the password must not use up.
constexpr size_t kMaxUnauthenticatedOutputBytes = 1 << 10;
constexpr size_t kMaxSlots = 10'000;
// How many reads one action may have.
constexpr size_t kMaxReads = 1000;
// How many reads may be in the log at one time. Nobody knows how long their replies will be.
constexpr size_t kMaxLoggedReads = 64;
// What a watched key takes besides its name.
constexpr size_t kWatchedKeyBytes = 100;
// Replies are joined up to this size.
constexpr size_t kMaxJoinedBytes = 2 << 20;
// The most that a length takes in an entry, and a header without watched keys.
constexpr size_t kLengthBytes = 5;
constexpr size_t kHeaderBytes = 64;

// Unlike clear and assignments, this gives the memory back.
void Free(std::string* text) { std::string().swap(*text); }

std::string UnknownCommand(const Arguments& request) {
  std::string arguments;
  for (size_t i = 1; i < request.size() && arguments.size() < kMaxQuoted; ++i) {
    const size_t left = kMaxQuoted - arguments.size();
    arguments.append("'").append(request[i], 0, left).append("' ");
  }
  return "ERR unknown command '" + request[0].substr(0, kMaxQuoted) +
         "', with args beginning with: " + arguments;
}

// What the node answers itself, and knows the arguments of.
constexpr Command kNodeCommand = {"raft.", -1, CommandKind::kNode, 0, 0, 0, "", "", "", nullptr};

bool NeedsAuthentication(const Command& command) {
  const std::string_view name = command.name;
  return name != "auth" && name != "hello" && name != "quit" && name != "reset";
}

bool Amplifies(const Command& command) {
  return command.name == "copy" || command.name == "setrange";
}

// Whether the reply may be far longer than the request.
bool RepliesWithValues(const Command& command, const Arguments& request) {
  if (command.kind != CommandKind::kWrite) return true;
  const std::string_view name = command.name;
  if (name == "set") {
    return std::any_of(request.begin() + 3, request.end(),
                       [](const std::string& option) { return EqualIgnoringCase(option, "GET"); });
  }
  return name.starts_with("get") || name.ends_with("pop") || name == "lmove" || name == "rpoplpush";
}

// What RESP adds to a string.
constexpr size_t kMostFraming = 16;

size_t SumOfSizes(const Arguments& request, size_t extra_each) {
  size_t size = 0;
  for (const std::string& argument : request) size += argument.size() + extra_each;
  return size;
}

}  // namespace

Connection::Connection(ConnectionContext* context, SocketInfo socket)
    : context_(context),
      id_(++context->connection_id),
      socket_(std::move(socket)),
      input_(context->max_entry_bytes),
      authenticated_(context->password.empty()) {
  context_->connections.emplace(id_, this);
  input_.set_raise_limit([context] { return context->RaiseEntryLimit(); });
}

Connection::~Connection() { context_->connections.erase(id_); }

bool Connection::IsBehind() const {
  const size_t limit = authenticated_ ? kMaxOutputBytes : kMaxUnauthenticatedOutputBytes;
  return unsent_bytes() + held_bytes_ > limit || slots_.size() >= kMaxSlots;
}

bool Connection::WantsInput() const {
  // What has come is to be used first; else a client that sends without end would fill the memory.
  return lacks_input_ && !closing_ && !waiting_ && request_.empty() && !IsBehind();
}

size_t Connection::memory() const {
  // The unused end of a very long buffer has never been touched.
  const auto held = [this](const std::string& buffer) {
    return buffer.size() > context_->max_single_reply_bytes ? buffer.size() : buffer.capacity();
  };
  return input_.memory() + request_bytes_ + held(transaction_.commands) + watched_bytes_ +
         name_.size() + library_name_.size() + library_version_.size() + unread_.size() +
         slots_.size() * sizeof(Slot) + held_bytes_ + expected_bytes_ + held(output_) +
         later_bytes_;
}

void Connection::DropRequest() {
  request_ = Arguments();
  request_bytes_ = 0;
  once_ = {};
}

bool Connection::Parse() {
  input_.set_authenticated(authenticated_);
  input_.set_max_request_size(context_->max_entry_bytes);
  while (request_.empty()) {
    switch (input_.Next(&request_)) {
      case RequestParser::Outcome::kRequest:
        ++context_->commands;
        break;
      case RequestParser::Outcome::kIncomplete:
        lacks_input_ = true;
        return false;
      case RequestParser::Outcome::kTooLarge:
        transaction_.broken = true;
        RefuseSize();
        break;
      case RequestParser::Outcome::kError:
        Error("ERR " + input_.error());
        closing_ = true;
        return false;
    }
  }
  return true;
}

Action Connection::Next(uint64_t time_ms, size_t room) {
  need_ = 0;
  if (!unread_.empty() && !IsBehind()) return ReadOn();
  const size_t replies_before = unsent_bytes() + held_bytes_;
  while (!closing_ && !waiting_ && !IsBehind()) {
    if (!Parse()) {
      Deliver();
      // With all of its memory, the argument can arrive whatever other clients take meanwhile.
      if (input_.lacking() > room) {
        need_ = input_.lacking();
      } else {
        input_.Reserve();
      }
      break;
    }
    Action action = Handle(time_ms, room);
    Deliver();
    if (!request_.empty() && request_bytes_ == 0) {
      request_bytes_ = SumOfSizes(request_, sizeof(std::string));
    }
    if (action.kind != Action::Kind::kNone) return action;
    // It waits for those before it, or for room.
    if (!request_.empty() || unsent_bytes() + held_bytes_ - replies_before > room) break;
  }
  Action action;
  if (closing_ && slots_.empty()) action.kind = Action::Kind::kClose;
  return action;
}

Action Connection::Handle(uint64_t time_ms, size_t room) {
  const Command* const command = TakeOnce() ? Check() : nullptr;
  if (command == nullptr) {
    transaction_.broken = true;
    DropRequest();
    return {};
  }
  const bool executes = command->name == "exec";
  active_ms_ = time_ms;
  last_command_ = command == &kNodeCommand ? "raft" : command->name;
  if (!authenticated_ && NeedsAuthentication(*command)) {
    Error(executes ? "EXECABORT Transaction discarded because of: NOAUTH Authentication required."
                   : "NOAUTH Authentication required.");
    DropRequest();
    return {};
  }
  const bool reads = command->kind == CommandKind::kRead;
  const bool writes = command->kind == CommandKind::kWrite;
  if (once_.session != 0 && (in_transaction_ ? !executes : !writes)) {
    transaction_.broken = true;
    Error("ERR RAFT.ONCE takes a write command, or the EXEC of a transaction");
    DropRequest();
    return {};
  }
  const size_t expected_bytes = ExpectedReply(*command);
  if (expected_bytes > room && (executes || (writes && !in_transaction_))) {
    need_ = expected_bytes;
    return {};
  }
  if (executes) {
    Action action = Execute(time_ms, expected_bytes);
    DropRequest();
    return action;
  }
  if (command->kind == CommandKind::kConnection) {
    HandleConnectionCommand(*command);
  } else if (in_transaction_) {
    Enqueue(*command);
  } else if (command->kind == CommandKind::kPlain) {
    if (command->name == "unwatch") Unwatch();
    ExecuteHere(*command, time_ms);
  } else if (command->name == "watch" && WatchesTooMuch()) {
    Error("ERR too many keys are watched; send UNWATCH, or watch fewer");
  } else if (reads && slots_.empty()) {
    return Read(time_ms);
  } else if (writes || (reads && command->name != "watch" && logged_reads_ < kMaxLoggedReads &&
                        expected_bytes <= room)) {
    std::string data;
    data.reserve(kHeaderBytes + SumOfSizes(request_, kLengthBytes));
    EncodeHeader(Header(time_ms), &data);
    EncodeCommand(request_, &data);
    DropRequest();
    Action action = Write(std::move(data), Amplifies(*command), expected_bytes);
    if (reads && action.kind != Action::Kind::kNone) {
      slots_.back().reads = true;
      ++logged_reads_;
    }
    return action;
  } else if (slots_.empty()) {
    Action action = Issue(Action::Kind::kNode);
    action.arguments = std::exchange(request_, {});
    action.protocol = protocol_;
    DropRequest();
    return action;
  } else {
    return {};
  }
  DropRequest();
  return {};
}

size_t Connection::ExpectedReply(const Command& command) const {
  uint64_t replies = 0;
  if (command.name == "exec") {
    const bool is_logged = transaction_.writes || once_.session != 0 || !slots_.empty();
    if (has_queued_commands() && is_logged) replies = transaction_.value_replies;
  } else if (RepliesWithValues(command, request_)) {
    replies = 1;
  }
  return static_cast<size_t>(std::min<uint64_t>(replies * context_->expected_reply_bytes,
                                                context_->max_single_reply_bytes));
}

bool Connection::WatchesTooMuch() const {
  return watched_bytes_ > context_->max_entry_bytes ||
         watched_bytes_ + SumOfSizes(request_, kWatchedKeyBytes) > context_->max_single_reply_bytes;
}

void Connection::ExecuteHere(const Command& command, uint64_t time_ms) {
  const std::vector<std::string_view> arguments(request_.begin(), request_.end());
  ReplyWriter reply = Reply();
  Call call;
  call.arguments = arguments;
  call.reply = &reply;
  call.now_ms = time_ms;
  call.max_memory = context_->max_memory;
  // ECHO can return whatever its request holds.
  reply.set_limit(std::max(context_->max_single_reply_bytes, SumOfSizes(request_, kMostFraming)));
  command.execute(call);
  if (!reply.is_cut()) return;
  Free(&answer_);
  Error("ERR the reply is too long; ask for less at a time");
}

void Connection::RefuseSize() {
  if (context_->max_memory != 0 && context_->max_entry_bytes < kMaxEntryBytes) {
    return Error("OOM the request is larger than " + std::to_string(context_->max_entry_bytes) +
                 " bytes, which is the limit at this 'maxmemory'; send less or raise it");
  }
  Error("ERR the request is larger than " + std::to_string(context_->max_entry_bytes) +
        " bytes, which is this server's limit");
}

bool Connection::TakeOnce() {
  // A request that has waited has its number already.
  if (once_.session != 0 || !EqualIgnoringCase(request_[0], "RAFT.ONCE")) return true;
  if (request_.size() < 4) {
    Error(WrongArity("raft.once"));
    return false;
  }
  const std::optional<int64_t> session = ParseInteger(request_[1]);
  const std::optional<int64_t> sequence = ParseInteger(request_[2]);
  if (session.value_or(0) <= 0 || sequence.value_or(0) <= 0) {
    Error("ERR RAFT.ONCE takes a session id and a sequence number, both positive integers");
    return false;
  }
  once_ = {static_cast<uint64_t>(*session), static_cast<uint64_t>(*sequence)};
  request_.erase(request_.begin(), request_.begin() + 3);
  return true;
}

const Command* Connection::Check() {
  const Command* const command = FindCommand(request_[0]);
  if (command != nullptr && FitsArity(*command, request_.size())) return command;
  if (command == nullptr && EqualIgnoringCase(request_[0].substr(0, 5), "RAFT.")) {
    return &kNodeCommand;
  }
  if (command != nullptr) {
    Error(WrongArity(command->name));
  } else if (EqualIgnoringCase(request_[0], "POST") || EqualIgnoringCase(request_[0], "HOST:")) {
    // A web page has made a browser send this.
    closing_ = true;
  } else {
    Error(UnknownCommand(request_));
  }
  return nullptr;
}

void Connection::Enqueue(const Command& command) {
  if (command.name == "watch") return Error("ERR WATCH inside MULTI is not allowed");
  if (command.kind == CommandKind::kNode) {
    transaction_.broken = true;
    return Error("ERR Command not allowed inside a transaction");
  }
  if (!transaction_.broken) EncodeCommand(request_, &transaction_.commands);
  transaction_.amplifies |= Amplifies(command);
  transaction_.value_replies += RepliesWithValues(command, request_) ? 1 : 0;
  ++transaction_.size;
  transaction_.writes |= command.kind == CommandKind::kWrite;
  if (!context_->AllowsEntry(transaction_.commands.size())) {
    Free(&transaction_.commands);
    transaction_.broken = true;
    return RefuseSize();
  }
  Reply().SimpleString("QUEUED");
}

Action Connection::Execute(uint64_t time_ms, size_t expected_bytes) {
  if (!in_transaction_) {
    Error("ERR EXEC without MULTI");
    return {};
  }
  in_transaction_ = false;
  const Transaction transaction = std::exchange(transaction_, {});
  RequestHeader header = Header(time_ms);
  header.transaction = true;
  for (const auto& [key, version] : watched_) header.watched.push_back({key, version});
  Unwatch();
  if (transaction.broken) {
    Error("EXECABORT Transaction discarded because of previous errors.");
    return {};
  }
  std::string data;
  EncodeHeader(header, &data);
  data += transaction.commands;
  if (transaction.writes || once_.session != 0 || !slots_.empty()) {
    return Write(std::move(data), transaction.amplifies, expected_bytes);
  }
  Action action = Issue(Action::Kind::kRead);
  action.data = std::move(data);
  return action;
}

Action Connection::Read(uint64_t time_ms) {
  const RequestHeader header = Header(time_ms);
  Action action = Issue(Action::Kind::kRead);
  EncodeHeader(header, &action.data);
  size_t* const reads = &slots_.back().requests;
  while (true) {
    EncodeCommand(request_, &action.data);
    DropRequest();
    // Those that follow and only read are answered with it. Anything else waits.
    if (*reads == kMaxReads || !Parse() || !answer_.empty()) break;
    const Command* const command = FindCommand(request_[0]);
    if (command == nullptr || command->kind != CommandKind::kRead ||
        !FitsArity(*command, request_.size()) || (command->name == "watch" && WatchesTooMuch())) {
      break;
    }
    last_command_ = command->name;
    ++*reads;
  }
  return action;
}

Action Connection::ReadOn() {
  Action action;
  action.kind = Action::Kind::kRead;
  action.ticket = ++context_->ticket;
  action.data = std::exchange(unread_, {});
  action.stale = stale_;
  // Nothing but answers given here comes after it.
  for (Slot& slot : slots_) slot.ticket = action.ticket;
  return action;
}

RequestHeader Connection::Header(uint64_t time_ms) const {
  RequestHeader header;
  header.protocol = protocol_;
  header.origin = context_->origin;
  header.ticket = context_->ticket + 1;
  header.time_ms = time_ms;
  header.session = once_.session;
  header.sequence = once_.sequence;
  return header;
}

Action Connection::Write(std::string data, bool amplifies, size_t expected_bytes) {
  if (!context_->AllowsEntry(data.size())) {
    RefuseSize();
    return {};
  }
  context_->ExpectReply(data.size());
  Action action = Issue(Action::Kind::kWrite);
  slots_.back().expected_bytes = expected_bytes;
  expected_bytes_ += expected_bytes;
  action.amplifies = amplifies;
  action.data = std::move(data);
  return action;
}

Action Connection::Issue(Action::Kind kind) {
  // What was answered before it.
  Deliver();
  Action action;
  action.kind = kind;
  action.ticket = ++context_->ticket;
  action.stale = stale_;
  waiting_ = kind != Action::Kind::kWrite;
  slots_.emplace_back().ticket = action.ticket;
  return action;
}

void Connection::Complete(uint64_t ticket, Result result) {
  const auto slot =
      std::lower_bound(slots_.begin(), slots_.end(), ticket,
                       [](const Slot& each, uint64_t wanted) { return each.ticket < wanted; });
  if (slot == slots_.end() || slot->ticket != ticket || slot->complete) return;
  if (slot->expected_bytes > 0) {
    expected_bytes_ -= slot->expected_bytes;
    context_->expected_reply_bytes -= context_->expected_reply_bytes / 8;
    context_->ExpectReply(result.reply.size());
  }
  if (!result.error.empty()) {
    result.reply.clear();
    for (; slot->requests > 0; --slot->requests) AppendError(result.error, &result.reply);
  }
  for (WatchedKey& watched : result.watched) {
    const size_t size = watched.key.size() + kWatchedKeyBytes;
    if (watched_.emplace(std::move(watched.key), watched.version).second) watched_bytes_ += size;
  }
  if (!result.rest.empty()) {
    // It is the first.
    Emit(std::move(result.reply));
    unread_ = std::move(result.rest);
    slot->requests = result.rest_size;
    return;
  }
  if (slot->reads) --logged_reads_;
  slot->complete = true;
  slot->reply = std::move(result.reply);
  held_bytes_ += slot->reply.size();
  // While it waits there is only one.
  waiting_ = false;
  Release();
  if (!slots_.empty() && unsent_bytes() + held_bytes_ > context_->max_reply_bytes) GiveUp();
}

void Connection::GiveUp() {
  slots_ = {};
  held_bytes_ = 0;
  expected_bytes_ = 0;
  DropRequest();
  closing_ = true;
  Error("ERR more than " + std::to_string(context_->max_reply_bytes) +
        " bytes of replies are unread; closing the connection, and the outcome of later commands "
        "is unknown");
  Deliver();
}

void Connection::Deliver() {
  if (answer_.empty()) return;
  if (slots_.empty()) {
    Emit(std::exchange(answer_, {}));
  } else {
    held_bytes_ += answer_.size();
    const uint64_t ticket = slots_.back().ticket;
    Slot& slot = slots_.emplace_back();
    slot.ticket = ticket;
    slot.complete = true;
    slot.reply = std::exchange(answer_, {});
  }
}

void Connection::Release() {
  for (; !slots_.empty() && slots_.front().complete; slots_.pop_front()) {
    held_bytes_ -= slots_.front().reply.size();
    // The queue keeps its items for a while.
    Emit(std::string(std::move(slots_.front().reply)));
  }
}

void Connection::Emit(std::string&& reply) {
  std::string& last = later_output_.empty() ? output_ : later_output_.back();
  if (!output_.empty() &&
      (!later_output_.empty() || last.size() + reply.size() > kMaxJoinedBytes)) {
    later_bytes_ += reply.size();
  }
  if (last.empty() && reply.size() > last.capacity()) {
    last = std::move(reply);
  } else if (last.size() + reply.size() <= kMaxJoinedBytes) {
    last += reply;
  } else {
    later_output_.push_back(std::move(reply));
  }
}

void Connection::Sent(size_t bytes) {
  sent_ += bytes;
  if (sent_ < output_.size()) return;
  sent_ = 0;
  output_.clear();
  if (output_.capacity() > kKeptCapacity) Free(&output_);
  if (later_output_.empty()) return;
  output_ = std::move(later_output_.front());
  later_output_.pop_front();
  later_bytes_ -= output_.size();
}

void Connection::HandleConnectionCommand(const Command& command) {
  const std::string_view name = command.name;
  ReplyWriter reply = Reply();
  if (name == "multi") {
    if (in_transaction_) return reply.Error("ERR MULTI calls can not be nested");
    in_transaction_ = true;
    transaction_ = {};
    reply.Ok();
  } else if (name == "discard") {
    if (!in_transaction_) return reply.Error("ERR DISCARD without MULTI");
    in_transaction_ = false;
    Free(&transaction_.commands);
    Unwatch();
    reply.Ok();
  } else if (name == "quit") {
    closing_ = true;
    reply.Ok();
  } else if (name == "reset") {
    Reset();
    Reply().SimpleString("RESET");
  } else if (in_transaction_) {
    transaction_.broken = true;
    reply.Error("ERR Command not allowed inside a transaction");
  } else if (name == "readonly" || name == "readwrite") {
    stale_ = name == "readonly";
    reply.Ok();
  } else if (name == "hello") {
    Hello();
  } else if (name == "client") {
    Client();
  } else if (name == "auth") {
    Authenticate();
  }
}

void Connection::Unwatch() {
  watched_.clear();
  watched_bytes_ = 0;
}

void Connection::Reset() {
  authenticated_ = context_->password.empty();
  protocol_ = Protocol::kResp2;
  Free(&name_);
  stale_ = false;
  in_transaction_ = false;
  Free(&transaction_.commands);
  Unwatch();
}

}  // namespace redis
