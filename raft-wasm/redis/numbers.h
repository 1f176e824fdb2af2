// Numbers as Redis reads and writes them.
#ifndef RAFT_WASM_REDIS_NUMBERS_H_
#define RAFT_WASM_REDIS_NUMBERS_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace redis {

// The integer of which `text` is the only spelling: no sign +, no zeros in front, no blanks.
std::optional<int64_t> ParseInteger(std::string_view text);

// The sum, if it is not out of range.
std::optional<int64_t> AddIntegers(int64_t a, int64_t b);

// A number that depends on all bits of both.
inline uint64_t Mix(uint64_t a, uint64_t b) {
  uint64_t mixed = (a ^ b * 0x9e3779b97f4a7c15) * 0xd6e8feb86659fd93;
  mixed = (mixed ^ mixed >> 32) * 0xd6e8feb86659fd93;
  return mixed ^ mixed >> 32;
}

// Whether the text is a spelling of infinity, which is no number for AddDecimals.
bool IsInfinity(std::string_view text);
inline std::string_view FiniteOr0(std::string_view text) { return IsInfinity(text) ? "0" : text; }

// The sum of two decimal numbers, which may have exponents, rounded to 17 digits after the point;
// nothing if one is no number. Computed digit by digit, so that it is the same on every machine,
// and that 0.1 + 0.2 is 0.3. The length of both is bounded, and so is the sum's.
std::optional<std::string> AddDecimals(std::string_view a, std::string_view b);

}  // namespace redis

#endif  // RAFT_WASM_REDIS_NUMBERS_H_
