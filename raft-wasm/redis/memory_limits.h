// The memory limits of the members, as a part of the replicated state: all nodes must refuse the
// same commands. The format of their entry is in docs/internals/raftd-formats.md.
#ifndef RAFT_WASM_REDIS_MEMORY_LIMITS_H_
#define RAFT_WASM_REDIS_MEMORY_LIMITS_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace redis {

// Each member's max-memory by its node id; 0: none.
using MemoryLimits = std::map<uint64_t, uint64_t>;

// The limit in force: the largest, or 0 if a member has none. A member with a lower limit applies
// that to the writes of its own clients.
uint64_t LargestLimit(const MemoryLimits& limits);

// The data of the entry that replaces the table. Nodes of 0.4.0 and earlier stop at it.
std::string EncodeMemoryLimits(const MemoryLimits& limits);
// Whether the entry has the version of such entries.
bool IsMemoryLimits(std::string_view data);
// Without value if the entry is malformed.
std::optional<MemoryLimits> DecodeMemoryLimits(std::string_view data);

}  // namespace redis

#endif  // RAFT_WASM_REDIS_MEMORY_LIMITS_H_
