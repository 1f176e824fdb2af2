#include "raft-wasm/redis/memory_limits.h"

#include <algorithm>

#include "raft-core/encoding.h"

namespace redis {
namespace {

constexpr char kLimitsVersion = 2;

}  // namespace

uint64_t LargestLimit(const MemoryLimits& limits) {
  uint64_t largest = 0;
  for (const auto& [id, limit] : limits) {
    if (limit == 0) return 0;
    largest = std::max(largest, limit);
  }
  return largest;
}

std::string EncodeMemoryLimits(const MemoryLimits& limits) {
  std::string data(1, kLimitsVersion);
  raft::AppendVarint(limits.size(), &data);
  for (const auto& [id, limit] : limits) {
    raft::AppendVarint(id, &data);
    raft::AppendVarint(limit, &data);
  }
  return data;
}

bool IsMemoryLimits(std::string_view data) { return data.starts_with(kLimitsVersion); }

std::optional<MemoryLimits> DecodeMemoryLimits(std::string_view data) {
  if (!IsMemoryLimits(data)) return std::nullopt;
  raft::Decoder decoder(data.substr(1));
  MemoryLimits limits;
  for (uint64_t left = decoder.Varint(); left > 0 && decoder.ok(); --left) {
    const uint64_t id = decoder.Varint();
    if (!limits.emplace(id, decoder.Varint()).second) return std::nullopt;
  }
  if (!decoder.ok() || !decoder.rest().empty()) return std::nullopt;
  return limits;
}

}  // namespace redis
