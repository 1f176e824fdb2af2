// Garbage: deleted keys and values that are freed a little at a time. Freeing millions of elements
// in one step would take longer than an election timeout.
#ifndef RAFT_WASM_REDIS_GARBAGE_H_
#define RAFT_WASM_REDIS_GARBAGE_H_

#include <cstdint>
#include <list>

#include "raft-wasm/redis/value.h"

namespace redis {

class Garbage {
 public:
  // A value with few elements is freed immediately. Returns the bytes that this has freed.
  uint64_t Add(Value value);
  void Add(Table<Object> keys);
  // Frees at least so many bytes, as values count them, or all that there is.
  void Free(uint64_t bytes);
  bool empty() const { return values_.empty() && tables_.empty(); }

 private:
  // Frees an element or a key, and returns its bytes.
  uint64_t FreeOne();

  // None of them is empty.
  std::list<Value> values_;
  std::list<Table<Object>> tables_;
};

}  // namespace redis

#endif  // RAFT_WASM_REDIS_GARBAGE_H_
