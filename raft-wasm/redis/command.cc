#include "raft-wasm/redis/command.h"

#include <algorithm>
#include <iterator>
#include <string>
#include <unordered_map>
#include <vector>

#include "raft-wasm/redis/pattern.h"

namespace redis {
namespace {

constexpr size_t kLongestName = 32;

void Ping(const Call& call) {
  if (call.size() > 2) {
    call.reply->Error("ERR wrong number of arguments for 'ping' command");
  } else if (call.size() == 2) {
    call.reply->BulkString(call[1]);
  } else {
    call.reply->SimpleString("PONG");
  }
}

void Echo(const Call& call) { call.reply->BulkString(call[1]); }

void Time(const Call& call) {
  call.reply->Array(2);
  call.reply->BulkString(std::to_string(call.now_ms / 1000));
  call.reply->BulkString(std::to_string(call.now_ms % 1000 * 1000));
}

void Select(const Call& call) {
  if (call.IsDatabase(1)) call.reply->Ok();
}

// Outside of transactions the connection also forgets the keys that it watches.
void Unwatch(const Call& call) { call.reply->Ok(); }

// The session is named by the entry that opens it.
void OpenSession(const Call& call) {
  call.sessions->Open(call.index, call.now_ms);
  call.reply->Integer(static_cast<int64_t>(call.index));
}

void ReplyWithInfo(const Command& command, ReplyWriter* reply) {
  const bool writes = command.kind == CommandKind::kWrite;
  const bool reads = command.kind == CommandKind::kRead;
  reply->Array(10);
  reply->BulkString(command.name);
  reply->Integer(command.arity);
  reply->Set(writes || reads ? 1 : 0);
  if (writes || reads) reply->SimpleString(writes ? "write" : "readonly");
  reply->Integer(command.first_key);
  reply->Integer(command.last_key);
  reply->Integer(command.key_step);
  // ACL categories, tips, key specifications and subcommands. Client libraries expect them.
  for (int i = 0; i < 4; ++i) reply->Set(0);
}

void ReplyWithDocumentation(const Command& command, ReplyWriter* reply) {
  reply->BulkString(command.name);
  reply->Map(command.syntax.empty() ? 2 : 3);
  reply->BulkString("summary");
  reply->BulkString(command.summary);
  reply->BulkString("group");
  reply->BulkString(command.group);
  if (command.syntax.empty()) return;
  // As one argument, which clients show as it is.
  reply->BulkString("arguments");
  reply->Array(1);
  reply->Map(2);
  reply->BulkString("name");
  reply->BulkString(command.syntax);
  reply->BulkString("type");
  reply->BulkString("string");
}

// COMMAND, COMMAND COUNT, COMMAND LIST, COMMAND INFO [name …], COMMAND DOCS [name …].
void DescribeCommands(const Call& call) {
  const std::span<const Command* const> all = AllCommands();
  if (call.size() == 2 && call.Is(1, "COUNT")) return call.reply->Size(all.size());
  if (call.size() == 2 && call.Is(1, "LIST")) {
    call.reply->Array(all.size());
    for (const Command* const command : all) call.reply->BulkString(command->name);
    return;
  }
  const bool docs = call.size() > 1 && call.Is(1, "DOCS");
  if (call.size() > 1 && !docs && !call.Is(1, "INFO")) {
    return call.reply->Error(UnknownSubcommand("COMMAND", call[1]));
  }
  std::vector<const Command*> chosen(all.begin(), all.end());
  if (call.size() > 2) {
    chosen.clear();
    for (const std::string_view name : call.arguments.subspan(2)) {
      chosen.push_back(FindCommand(name));
    }
  }
  if (docs) {
    std::erase(chosen, nullptr);
    call.reply->Map(chosen.size());
    for (const Command* const command : chosen) ReplyWithDocumentation(*command, call.reply);
    return;
  }
  call.reply->Array(chosen.size());
  for (const Command* const command : chosen) {
    if (command == nullptr) {
      call.reply->NullArray();
    } else {
      ReplyWithInfo(*command, call.reply);
    }
  }
}

// What programs ask for before they begin.
struct Setting {
  std::string_view name;
  std::string_view value;
};
constexpr Setting kSettings[] = {
    {"appendonly", "yes"}, {"databases", "1"},
    {"maxmemory", "0"},    {"proto-max-bulk-len", "67108864"},
    {"save", ""},          {"timeout", "0"},
};

void Config(const Call& call) {
  if (!call.Is(1, "GET")) {
    return call.reply->Error(UnknownSubcommand("CONFIG", call[1]));
  }
  if (call.size() < 3) {
    return call.reply->Error("ERR wrong number of arguments for 'config|get' command");
  }
  std::vector<Setting> chosen;
  for (const Setting& setting : kSettings) {
    const auto fits = [&setting](std::string_view pattern) {
      return Matches(Lowercase(pattern), setting.name);
    };
    if (std::any_of(call.arguments.begin() + 2, call.arguments.end(), fits)) {
      chosen.push_back(setting);
    }
  }
  call.reply->Map(chosen.size());
  for (const Setting& setting : chosen) {
    call.reply->BulkString(setting.name);
    call.reply->BulkString(setting.name == "maxmemory" ? std::to_string(call.max_memory)
                                                       : std::string(setting.value));
  }
}

using enum CommandKind;

constexpr Command kGeneralCommands[] = {
    {"auth", -2, kConnection, 0, 0, 0, "connection", "[username] password",
     "Authenticates the connection.", nullptr},
    {"client", -2, kConnection, 0, 0, 0, "connection", "subcommand [argument ...]",
     "Inspects or names connections.", nullptr},
    {"command", -1, kPlain, 0, 0, 0, "server", "[COUNT | LIST | INFO | DOCS] [command ...]",
     "Describes the commands.", DescribeCommands},
    {"config", -2, kPlain, 0, 0, 0, "server", "GET pattern [pattern ...]", "Shows settings.",
     Config},
    {"discard", 1, kConnection, 0, 0, 0, "transactions", "", "Discards a transaction.", nullptr},
    {"echo", 2, kPlain, 0, 0, 0, "connection", "message", "Returns the message.", Echo},
    {"exec", 1, kConnection, 0, 0, 0, "transactions", "", "Executes a transaction.", nullptr},
    {"hello", -1, kConnection, 0, 0, 0, "connection",
     "[protover [AUTH username password] [SETNAME clientname]]", "Selects the protocol version.",
     nullptr},
    {"info", -1, kNode, 0, 0, 0, "server", "[section ...]", "Describes the node.", nullptr},
    {"multi", 1, kConnection, 0, 0, 0, "transactions", "", "Begins a transaction.", nullptr},
    {"ping", -1, kPlain, 0, 0, 0, "connection", "[message]", "Answers PONG, or the message.", Ping},
    {"quit", -1, kConnection, 0, 0, 0, "connection", "", "Closes the connection.", nullptr},
    {"raft.once", -4, kConnection, 0, 0, 0, "generic", "session number command [argument ...]",
     "Executes a numbered command of a session exactly once.", nullptr},
    {"raft.session", 1, CommandKind::kWrite, 0, 0, 0, "generic", "",
     "Opens a session, in which retries are safe.", OpenSession},
    {"readonly", 1, kConnection, 0, 0, 0, "cluster", "", "Allows stale reads on this connection.",
     nullptr},
    {"readwrite", 1, kConnection, 0, 0, 0, "cluster", "",
     "Makes reads on this connection linearizable.", nullptr},
    {"reset", 1, kConnection, 0, 0, 0, "connection", "", "Resets the connection.", nullptr},
    {"role", 1, kNode, 0, 0, 0, "server", "", "Returns whether the node is the leader.", nullptr},
    {"select", 2, kPlain, 0, 0, 0, "connection", "0", "Selects the only database.", Select},
    {"time", 1, kPlain, 0, 0, 0, "server", "", "Returns the time in seconds and microseconds.",
     Time},
    {"unwatch", 1, kPlain, 0, 0, 0, "transactions", "", "Forgets all watched keys.", Unwatch},
    {"wait", 3, kNode, 0, 0, 0, "generic", "numreplicas timeout",
     "Returns how many other nodes have all committed writes.", nullptr},
};

std::vector<const Command*> SortedCommands() {
  std::vector<const Command*> sorted;
  for (const std::span<const Command> table :
       {std::span<const Command>(kGeneralCommands), HashCommands(), KeyCommands(), ListCommands(),
        StringCommands()}) {
    for (const Command& command : table) sorted.push_back(&command);
  }
  std::sort(sorted.begin(), sorted.end(),
            [](const Command* a, const Command* b) { return a->name < b->name; });
  return sorted;
}

}  // namespace

bool Call::IsDatabase(size_t i) const {
  const std::optional<int64_t> number = Integer(i);
  if (!number.has_value()) return false;
  if (*number != static_cast<int32_t>(*number)) {
    reply->Error("ERR value is out of range, value must between -2147483648 and 2147483647");
  } else if (*number != 0) {
    reply->Error("ERR DB index is out of range");
  }
  return *number == 0;
}

bool Call::MayTake(uint64_t bytes) const {
  if (removals == nullptr) return true;
  if (bytes > removals->most_at_once) {
    reply->Error("ERR nothing was removed, as the reply would be longer than " +
                 std::to_string(removals->most_at_once) +
                 " bytes: ask for fewer elements at a time");
    return false;
  }
  if (removals->bytes > removals->enough) {
    reply->Error("ERR nothing was removed or changed, as the transaction has returned more than " +
                 std::to_string(removals->enough) + " removed bytes: send this command again");
    return false;
  }
  removals->bytes += bytes;
  return true;
}

std::string WrongArity(std::string_view command) {
  return "ERR wrong number of arguments for '" + std::string(command) + "' command";
}

std::string UnknownSubcommand(std::string_view command, std::string_view subcommand) {
  return "ERR unknown subcommand '" + std::string(subcommand.substr(0, kMaxQuoted)) + "'. Try " +
         std::string(command) + " HELP.";
}

bool MayGrow(const Command& command) {
  constexpr std::string_view kOthers[] = {"del",      "expire",  "expireat", "flushall",  "flushdb",
                                          "getdel",   "getex",   "hdel",     "lpop",      "lrem",
                                          "ltrim",    "persist", "pexpire",  "pexpireat", "rename",
                                          "renamenx", "rpop",    "unlink"};
  return command.kind == CommandKind::kWrite &&
         std::find(std::begin(kOthers), std::end(kOthers), command.name) == std::end(kOthers);
}

bool ReturnsWhatItRemoves(const Command& command) {
  constexpr std::string_view kNames[] = {"getdel", "getset", "lpop", "rpop", "set"};
  return std::find(std::begin(kNames), std::end(kNames), command.name) != std::end(kNames);
}

bool LeavesStrings(const Command& command) {
  return command.kind != CommandKind::kWrite || command.name == "getex" ||
         command.name == "lmove" || command.name == "rpoplpush";
}

std::span<const Command* const> AllCommands() {
  static const std::vector<const Command*>& commands = *new auto(SortedCommands());
  return commands;
}

const Command* FindCommand(std::string_view name) {
  static const auto& by_name = *[] {
    auto* const map = new std::unordered_map<std::string_view, const Command*>;
    for (const Command* const command : AllCommands()) map->emplace(command->name, command);
    return map;
  }();
  if (name.size() > kLongestName) return nullptr;
  char lower[kLongestName];
  std::transform(name.begin(), name.end(), lower, [](char c) { return Lowercase(c); });
  const auto found = by_name.find(std::string_view(lower, name.size()));
  return found == by_name.end() ? nullptr : found->second;
}

}  // namespace redis
