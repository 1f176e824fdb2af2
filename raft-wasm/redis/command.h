// The commands: their names, what they may do, and what executes them.
#ifndef RAFT_WASM_REDIS_COMMAND_H_
#define RAFT_WASM_REDIS_COMMAND_H_

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "raft-wasm/redis/call.h"

namespace redis {

// The version of Redis whose commands these are.
inline constexpr std::string_view kRedisVersion = "7.0.15";
// How much of a request is repeated in errors.
inline constexpr size_t kMaxQuoted = 128;

enum class CommandKind : uint8_t {
  // Needs no state: executed where it arrives.
  kPlain,
  // Concerns the connection, which executes it.
  kConnection,
  // For the node to answer.
  kNode,
  kRead,
  kWrite,
};

struct Command {
  // Lower-case.
  std::string_view name;
  // How many arguments there are, with the name; if negative, at least so many.
  int arity;
  CommandKind kind;
  // Which arguments are keys: the first, the last (counted from the end if negative), each how
  // many. 0 if none are.
  int first_key;
  int last_key;
  int key_step;
  std::string_view group;
  // The arguments as a manual shows them, and what the command does.
  std::string_view syntax;
  std::string_view summary;
  // Null for kConnection and kNode.
  void (*execute)(const Call& call);
};

// In the order in which COMMAND shows them.
std::span<const Command* const> AllCommands();
// The command of this name in any case of its letters, or null.
const Command* FindCommand(std::string_view name);
// Whether the command takes so many arguments, with its name.
inline bool FitsArity(const Command& command, size_t count) {
  const auto arguments = static_cast<int64_t>(count);
  return command.arity > 0 ? arguments == command.arity : arguments >= -command.arity;
}

// Redis's errors for a wrong number of arguments and for an unknown subcommand.
std::string WrongArity(std::string_view command);
std::string UnknownSubcommand(std::string_view command, std::string_view subcommand);

// Whether the command may take memory for good.
bool MayGrow(const Command& command);
// Whether FLUSHALL or FLUSHDB takes these arguments.
bool IsValidFlush(std::span<const std::string_view> arguments);
// Whether its reply may hold data that it removes. Such a command calls Call::MayTake.
bool ReturnsWhatItRemoves(const Command& command);
// Whether the strings in its reply are still there after it.
bool LeavesStrings(const Command& command);

// The tables, one for each file that implements commands.
std::span<const Command> HashCommands();
std::span<const Command> KeyCommands();
std::span<const Command> ListCommands();
std::span<const Command> StringCommands();

}  // namespace redis

#endif  // RAFT_WASM_REDIS_COMMAND_H_
