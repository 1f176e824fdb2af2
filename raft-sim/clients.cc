#include "raft-sim/clients.h"

#include <algorithm>
#include <optional>

#include "raft-core/text.h"

namespace raft::sim {
namespace {

constexpr uint64_t kKeys = 3;
// Histories of clients that wait for each answer are judged in a fraction of that.
constexpr uint64_t kMostSteps = 20'000'000;

// What makes a value large.
constexpr char kPadding = '#';

// Leaves out the padding, which would take most of a simulation's time.
Fingerprint FingerprintOf(std::string_view value) {
  return Fingerprint(value.substr(0, value.find(kPadding)));
}

KeyValue::Input InputOf(const Command& command) {
  KeyValue::Input input{KeyValue::Input::kPut, FingerprintOf(command.value),
                        FingerprintOf(command.expected)};
  if (command.kind == Command::Kind::kAppend) input.kind = KeyValue::Input::kAppend;
  if (command.kind == Command::Kind::kCompareAndSet) input.kind = KeyValue::Input::kCompareAndSet;
  return input;
}

}  // namespace

Clients::Clients(uint64_t count, const Writers& writers, RandomSource* random)
    : writers_(writers), random_(random), clients_(count + writers.count) {}

uint64_t Clients::PauseUs(uint64_t writer) const {
  return deletes_ || clients_[writer].written < writers_.keys_each ? 0 : writers_.pause_us;
}

bool Clients::HaveDeleted() const {
  for (uint64_t id = count() - writers_.count; id < count(); ++id) {
    if (clients_[id].waiting || clients_[id].deleted < writers_.keys_each) return false;
  }
  return true;
}

void Clients::BeginLastReads() {
  last_ = true;
  for (Client& client : clients_) client.last_reads = kKeys;
}

bool Clients::AreDone() const {
  return std::all_of(clients_.begin(), clients_.end(), [](const Client& client) {
    return !client.waiting && client.last_reads == 0;
  });
}

bool Clients::Next(uint64_t id, Request* request) {
  Client& client = clients_[id];
  if (!client.waiting) {
    if (last_ && client.last_reads == 0) return false;
    if (!last_ && IsWriter(id) && client.deleted == writers_.keys_each) return false;
    Begin(id, &client);
  }
  *request = client.request;
  if (request->command.has_value() && client.session == Index()) {
    Command& open = request->command.emplace();
    open.kind = Command::Kind::kOpenSession;
    open.value = Cat("client ", id, ".", client.number);
  }
  return true;
}

void Clients::Begin(uint64_t id, Client* client) {
  client->waiting = true;
  client->request = {.client = id, .number = ++client->number, .command = {}, .key = {}};
  std::optional<Command>& command = client->request.command;
  if (last_) {
    client->request.key = KeyOf(id, --client->last_reads);
  } else {
    command = IsWriter(id) ? DrawLargeCommand(id, client) : DrawCommand(id, client);
  }
  KeyValue::Input input{KeyValue::Input::kGet, {}, {}};
  if (command.has_value()) {
    command->key = client->request.key;
    command->session = client->session;
    command->sequence = ++client->sequence;
    input = InputOf(*command);
  }
  std::vector<Operation<KeyValue>>& history = histories_[client->request.key];
  client->operation = history.size();
  history.push_back({.input = input, .output = {}, .called = ++events_});
}

std::optional<Command> Clients::DrawCommand(uint64_t id, Client* client) {
  client->request.key = KeyOf(id, random_->Below(kKeys));
  const uint64_t kind = random_->Below(10);
  if (kind >= 6) return std::nullopt;
  // No two commands write the same, so that a read tells which it has seen.
  Command command;
  command.value = Cat(id, ".", client->number, " ");
  if (kind < 3) {
    command.kind = Command::Kind::kAppend;
  } else if (kind == 5) {
    command.kind = Command::Kind::kCompareAndSet;
    command.expected = last_read_[client->request.key];
  }
  return command;
}

std::optional<Command> Clients::DrawLargeCommand(uint64_t id, Client* client) {
  Command command;
  if (deletes_) {
    client->request.key = KeyOf(id, client->deleted++);
    return command;
  }
  // A read shows whether the oldest write that is still there was lost.
  client->request.key = KeyOf(id, client->written % writers_.keys_each);
  if (random_->Below(16) == 0) return std::nullopt;
  ++client->written;
  command.value = Cat(id, ".", client->number, " ");
  command.value.resize(static_cast<size_t>(writers_.value_bytes), kPadding);
  return command;
}

std::string Clients::KeyOf(uint64_t client, uint64_t number) const {
  return IsWriter(client) ? Cat("large", client, ".", number) : Cat("key", number);
}

bool Clients::Take(const Answer& answer) {
  Client& client = clients_[answer.client];
  if (!client.waiting || answer.number != client.number || !answer.served) return false;
  if (!client.request.command.has_value()) {
    last_read_[client.request.key] = answer.value;
    Complete(&client, {.value = FingerprintOf(answer.value)});
    return true;
  }
  if (client.session == Index()) {
    client.session = answer.index;
    client.request.number = ++client.number;
    client.request.command->session = client.session;
    client.request.command->sequence = client.sequence = 1;
    return true;
  }
  switch (answer.result) {
    case CommandResult::kDone:
    case CommandResult::kNotEqual:
      Complete(&client, {{}, answer.result == CommandResult::kDone});
      break;
    case CommandResult::kNoSession:
    case CommandResult::kOutdated:
      // Nobody will ever know whether the command was applied.
      client.session = Index();
      client.waiting = false;
      break;
  }
  return true;
}

void Clients::Complete(Client* client, const KeyValue::Output& output) {
  Operation<KeyValue>& operation = histories_[client->request.key][client->operation];
  operation.output = output;
  operation.returned = ++events_;
  client->waiting = false;
  ++completed_;
}

std::string Clients::Judge() const {
  for (const auto& [key, history] : histories_) {
    const std::optional<bool> linearizable = IsLinearizable(history, kMostSteps);
    if (linearizable == false) return Cat("what clients saw of ", key, " is not linearizable");
    if (!linearizable.has_value()) return Cat("what clients saw of ", key, " takes long to judge");
  }
  return {};
}

}  // namespace raft::sim
