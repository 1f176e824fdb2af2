// How much memory the program uses: what C++ has taken from the heap and not given back. Programs
// that link this library get operators new and delete that count.
#ifndef RAFT_WASM_REDIS_MEMORY_H_
#define RAFT_WASM_REDIS_MEMORY_H_

#include <cstddef>
#include <cstdint>

namespace redis {

// In bytes.
size_t UsedMemory();
// Whether the heap can grow until so much is used. It takes that memory for a moment.
bool CanUse(uint64_t bytes);
// Whether one allocation of this size would succeed.
bool HasGap(size_t bytes);

}  // namespace redis

#endif  // RAFT_WASM_REDIS_MEMORY_H_
