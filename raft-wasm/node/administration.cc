#include "raft-wasm/node/administration.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>

#include "raft-core/text.h"
#include "raft-wasm/node/info.h"
#include "raft-wasm/redis/text.h"

namespace raftd {
namespace {

using raft::Cat;
using raft::MembershipChangeType;
using raft::NodeId;
using redis::Arguments;
using redis::ReplyWriter;

struct Call {
  const Arguments& arguments;
  RequestId request;
  const std::function<Facts()>& facts;
  Member* member;
  ReplyWriter* reply;
};

bool ParseNode(const Call& call, NodeId* node) {
  uint64_t id = 0;
  const bool valid = ParseNumber(call.arguments[1], ~uint64_t{0}, &id) && raft::IsNode(NodeId(id));
  if (!valid) call.reply->Error("ERR a node id must be a positive integer");
  *node = NodeId(id);
  return valid;
}

void Change(const Call& call, MembershipChangeType type, NodeId node, const std::string& context) {
  raft::MembershipChange change;
  change.steps = {{type, node}};
  change.context = raft::Bytes(context);
  const raft::Status status = call.member->Change(call.request, change);
  if (!status.ok()) call.reply->Error(Cat("ERR ", status.message()));
}

void Info(const Call& call) {
  call.reply->Verbatim(InfoText(call.facts(), {call.arguments.begin() + 1, call.arguments.end()}));
}

void RaftInfo(const Call& call) { call.reply->Verbatim(InfoText(call.facts(), {"raft"})); }

void TellRole(const Call& call) { ReplyWithRole(call.facts(), call.reply); }

// How many others have all that this node knows to be committed. Only the leader can tell.
void Wait(const Call& call) {
  const Facts facts = call.facts();
  call.reply->Integer(
      std::count_if(facts.members.begin(), facts.members.end(), [&](const MemberFacts& member) {
        return member.address.id != facts.id &&
               member.match.value_or(raft::Index()) >= facts.committed;
      }));
}

void Add(const Call& call) {
  NodeId node;
  if (!ParseNode(call, &node)) return;
  MemberAddress address{node, {}, {}, {}};
  const raft::Status status = ParseEndpoint(call.arguments[2], &address.peer);
  if (!status.ok()) return call.reply->Error(Cat("ERR ", status.message()));
  // It would lose its vote.
  if (call.member->membership().Members().Contains(node)) {
    return call.reply->Error(Cat("ERR node ", node.value(), " is already a member"));
  }
  Change(call, MembershipChangeType::kAddLearner, node, address.ToLine());
}

void Promote(const Call& call) {
  NodeId node;
  if (!ParseNode(call, &node)) return;
  if (!call.member->membership().learners.Contains(node)) {
    return call.reply->Error(
        Cat("ERR node ", node.value(), " is not a learner; RAFT.ADD adds a node as a learner"));
  }
  Change(call, MembershipChangeType::kAddVoter, node, {});
}

void Remove(const Call& call) {
  NodeId node;
  if (!ParseNode(call, &node)) return;
  if (!call.member->membership().Members().Contains(node)) {
    // The live cluster's page recognizes this wording.
    return call.reply->Error(Cat("ERR node ", node.value(), " is no member"));
  }
  Change(call, MembershipChangeType::kRemove, node, {});
}

void HandOver(const Call& call) {
  NodeId node;
  if (!ParseNode(call, &node)) return;
  if (!call.member->membership().voters.Members().Contains(node)) {
    return call.reply->Error(
        Cat("ERR node ", node.value(), " is not a voting member, so it cannot be the leader"));
  }
  Member* const member = call.member;
  member->Want(call.request, {[member, node] { return member->leader() == node; },
                              [member, node] {
                                // The leader takes no writes while it waits for its successor.
                                const bool there =
                                    node == member->id() || member->transport().IsConnected(node);
                                if (there) member->replica()->node()->TransferLeadership(node);
                              }});
}

void TakeSnapshot(const Call& call) {
  Member* const member = call.member;
  const raft::Index wanted = member->replica()->applied().index;
  member->Want(call.request,
               {[member, wanted] { return member->replica()->snapshot_index() >= wanted; },
                [member] { member->replica()->RequestSnapshot(); },
                [member] { return member->replica()->is_saving(); }});
}

// The steps of `raftd backup`.
void Backup(const Call& call) {
  const Arguments& arguments = call.arguments;
  const auto is_step = [&](std::string_view name) {
    return redis::EqualIgnoringCase(arguments[1], name);
  };
  // Unlike a client's read, it is not redirected: the leader's address may be out of reach.
  if (arguments.size() == 2 && is_step("BARRIER")) return call.member->Read(call.request);
  uint64_t number = 0;
  const bool has_number = arguments.size() == 3 && ParseNumber(arguments[2], INT64_MAX, &number);
  Backups* const backups = call.member->backups();
  raft::Status status;
  if (has_number && is_step("OPEN")) {
    status = backups->Open(call.request, number, *call.member->replica());
    if (status.ok()) call.reply->Integer(static_cast<int64_t>(call.request));
  } else if (has_number && is_step("READ")) {
    std::optional<std::string> part;
    status = backups->Read(number, call.member->replica(), &part);
    if (status.ok()) part.has_value() ? call.reply->BulkString(*part) : call.reply->Null();
  } else {
    call.reply->Error("ERR unknown step of a backup; to save one, run raftd backup HOST:PORT FILE");
  }
  if (!status.ok()) call.reply->Error(Cat("ERR ", status.message()));
}

struct Command {
  std::string_view name;
  // With the name.
  size_t min_arguments;
  size_t max_arguments;
  std::string_view usage;
  void (*execute)(const Call&);
};

constexpr Command kCommands[] = {
    {"INFO", 1, SIZE_MAX, "[section ...]", Info},
    {"ROLE", 1, 1, "", TellRole},
    {"WAIT", 3, 3, "numreplicas timeout", Wait},
    {"RAFT.INFO", 1, 1, "", RaftInfo},
    {"RAFT.ADD", 3, 3, "id host:port", Add},
    {"RAFT.PROMOTE", 2, 2, "id", Promote},
    {"RAFT.REMOVE", 2, 2, "id", Remove},
    {"RAFT.TRANSFER", 2, 2, "id", HandOver},
    {"RAFT.SNAPSHOT", 1, 1, "", TakeSnapshot},
    {"RAFT.BACKUP", 2, 3, "BARRIER | OPEN time | READ id, as raftd backup sends it", Backup},
};

}  // namespace

std::string Administer(const Arguments& arguments, redis::Protocol protocol, RequestId request,
                       const std::function<Facts()>& facts, Member* member) {
  std::string reply;
  ReplyWriter writer(protocol, &reply);
  const auto command = std::find_if(
      std::begin(kCommands), std::end(kCommands),
      [&](const Command& each) { return redis::EqualIgnoringCase(arguments[0], each.name); });
  if (command == std::end(kCommands)) {
    std::string known;
    for (const Command& each : kCommands) {
      if (each.name.starts_with("RAFT.")) known += Cat(known.empty() ? "" : ", ", each.name);
    }
    writer.Error(Cat("ERR unknown command; the administration commands are ", known));
  } else if (arguments.size() < command->min_arguments ||
             arguments.size() > command->max_arguments) {
    writer.Error(Cat("ERR wrong number of arguments; usage: ", command->name,
                     command->usage.empty() ? "" : " ", command->usage));
  } else {
    command->execute({arguments, request, facts, member, &writer});
  }
  return reply;
}

}  // namespace raftd
