// Upper bounds of what commands would add to the size of the state, found without executing them.
// A transaction cannot be rolled back, so it has to be refused before its first command.
//
// The bounds decide what an entry does. They must stay as they are for the entries of this release.
#ifndef RAFT_WASM_REDIS_GROWTH_H_
#define RAFT_WASM_REDIS_GROWTH_H_

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

#include "raft-wasm/redis/command.h"
#include "raft-wasm/redis/keyspace.h"
#include "raft-wasm/redis/request.h"

namespace redis {

// A quick bound that holds in any state. COPY has none.
std::optional<uint64_t> MostAdded(const Command& command,
                                  std::span<const std::string_view> arguments);
// The same for all commands that are left in the request, which it takes.
std::optional<uint64_t> MostAdded(Request* request);

// A closer bound of the highest size that the state reaches during the request, relative to
// keys.bytes(). It allows for what the commands replace or delete. It stops once the bound is above
// `enough`. It does not depend on expired keys, unless it sets *flushes.
uint64_t ForecastGrowth(const Keyspace& keys, uint64_t now_ms, uint64_t enough, Request* request,
                        bool* flushes);

}  // namespace redis

#endif  // RAFT_WASM_REDIS_GROWTH_H_
