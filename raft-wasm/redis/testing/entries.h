// Log entries for a database, without a connection: given ones and random ones.
#ifndef RAFT_WASM_REDIS_TESTING_ENTRIES_H_
#define RAFT_WASM_REDIS_TESTING_ENTRIES_H_

#include <cstddef>
#include <cstdint>
#include <iterator>
#include <random>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "raft-core/check.h"
#include "raft-wasm/redis/database.h"

namespace redis::testing {

using Commands = std::vector<Arguments>;

// A database that has proposed all entries itself.
class Proposer {
 public:
  static constexpr uint64_t kOwnOrigin = 7;

  // The next entry. Several commands are a transaction.
  std::string Encode(const Commands& commands, uint64_t session = 0, uint64_t sequence = 0) {
    std::string data;
    EncodeHeader({.transaction = commands.size() > 1,
                  .origin = kOwnOrigin,
                  .ticket = ++ticket,
                  .time_ms = now_ms,
                  .session = session,
                  .sequence = sequence,
                  .watched = {}},
                 &data);
    for (const Arguments& command : commands) EncodeCommand(command, &data);
    return data;
  }
  std::string Apply(std::string_view data) {
    ++index;
    return ApplyTo(&database, data);
  }
  // Applies the last entry to another node.
  std::string ApplyTo(Database* node, std::string_view data) const {
    Applied applied;
    const raft::Status status = node->Apply(raft::Index(index), data, &applied);
    RAFT_CHECK(status.ok(), status.message());
    return std::move(applied.result.reply);
  }

  std::string Run(Arguments command) { return Apply(Encode({std::move(command)})); }
  std::string Exec(const Commands& commands) { return Apply(Encode(commands)); }
  std::string Once(uint64_t session, uint64_t sequence, const Commands& commands) {
    return Apply(Encode(commands, session, sequence));
  }
  uint64_t OpenSession() {
    RAFT_CHECK(Run({"RAFT.SESSION"}).starts_with(":"));
    return index;
  }
  void SetLimit(uint64_t bytes) { Apply(EncodeMemoryLimits({{1, bytes}})); }

  Database database{kOwnOrigin};
  uint64_t index = 0;
  uint64_t ticket = 0;
  uint64_t now_ms = 1'000'000;
};

// The forms of random commands. K is a key, V a value, F a field, N a number, I an index, O an
// offset, T a time and D a direction.
inline constexpr std::string_view kCommandForms[] = {"append K V",
                                                     "copy K K",
                                                     "copy K K REPLACE",
                                                     "decr K",
                                                     "decrby K N",
                                                     "del K K",
                                                     "expire K I",
                                                     "expireat K 1",
                                                     "get K",
                                                     "getdel K",
                                                     "getex K PX T",
                                                     "getex K PERSIST",
                                                     "getset K V",
                                                     "hdel K F F",
                                                     "hgetall K",
                                                     "hincrby K F N",
                                                     "hincrbyfloat K F 1e40",
                                                     "hmset K F V",
                                                     "hset K F V F V",
                                                     "hset K F N",
                                                     "hsetnx K F V",
                                                     "incr K",
                                                     "incrby K N",
                                                     "incrbyfloat K 1e300",
                                                     "linsert K BEFORE V V",
                                                     "linsert K AFTER V V",
                                                     "lmove K K D D",
                                                     "lpop K",
                                                     "lpop K I",
                                                     "lpush K V V",
                                                     "lpushx K V",
                                                     "lrange K 0 -1",
                                                     "lrem K I V",
                                                     "lset K I V",
                                                     "ltrim K I I",
                                                     "ltrim K 2 -3",
                                                     "mset K V K V",
                                                     "msetnx K V K V",
                                                     "persist K",
                                                     "pexpire K T",
                                                     "pexpireat K 9000000",
                                                     "psetex K T V",
                                                     "raft.session",
                                                     "rename K K",
                                                     "renamenx K K",
                                                     "rpop K I",
                                                     "rpoplpush K K",
                                                     "rpush K V V V",
                                                     "rpushx K V",
                                                     "set K V",
                                                     "set K N",
                                                     "set K V PX T GET",
                                                     "set K V NX",
                                                     "set K V XX KEEPTTL",
                                                     "set K V wrong",
                                                     "setex K 1 V",
                                                     "setnx K V",
                                                     "setrange K O V",
                                                     "unlink K",
                                                     "flushall",
                                                     "flushdb",
                                                     "flushall wrong"};

class RandomCommands {
 public:
  RandomCommands(uint64_t seed, size_t keys, size_t max_offset)
      : random_(seed), keys_(keys), max_offset_(max_offset) {}

  size_t Below(size_t end) { return static_cast<size_t>(random_() % end); }
  Arguments Next() {
    while (true) {
      const std::string_view form = kCommandForms[Below(std::size(kCommandForms))];
      // Otherwise there would never be much data.
      if (!form.starts_with("flush") || Below(10) == 0) return Fill(form);
    }
  }
  // `key` stands in for the first K, unless it is empty.
  Arguments Fill(std::string_view form, std::string key = "") {
    Arguments command;
    while (!form.empty()) {
      const std::string_view word = form.substr(0, form.find(' '));
      form.remove_prefix(std::min(form.size(), word.size() + 1));
      command.push_back(word == "K" && !key.empty() ? std::exchange(key, "") : Word(word));
    }
    return command;
  }

 private:
  std::string Word(std::string_view word) {
    if (word == "K") return Name(Below(keys_));
    if (word == "F") return Name(Below(keys_ * 4));
    if (word == "N") return std::string(1 + Below(18), '9');
    if (word == "I") return std::to_string(static_cast<int>(Below(12)) - 4);
    if (word == "O") return std::to_string(Below(max_offset_));
    if (word == "T") return std::to_string(1 + Below(50));
    if (word == "D") return Below(2) == 0 ? "LEFT" : "RIGHT";
    if (word != "V") return std::string(word);
    constexpr size_t kSizes[] = {0, 1, 15, 16, 23, 24, 100, 1000};
    return std::string(kSizes[Below(std::size(kSizes))], static_cast<char>('a' + Below(3)));
  }
  static std::string Name(size_t number) {
    return std::string(number % 3 * 40, '_') + std::to_string(number);
  }

  std::mt19937_64 random_;
  const size_t keys_;
  const size_t max_offset_;
};

}  // namespace redis::testing

#endif  // RAFT_WASM_REDIS_TESTING_ENTRIES_H_
