// Which locals of a function are live, that is, may be read before they are next set.

#ifndef BACKTAB_SDK_REWRITE_LIVENESS_H_
#define BACKTAB_SDK_REWRITE_LIVENESS_H_

#include <cstddef>
#include <cstdint>
#include <vector>

#include "function_code.h"

namespace backtab {

class LocalSet {
 public:
  bool Contains(std::size_t local) const {
    return local / kBits < words_.size() && (words_[local / kBits] >> local % kBits & 1) != 0;
  }
  void Insert(std::size_t local);
  void Erase(std::size_t local);
  // Returns whether this set has grown.
  bool InsertAll(const LocalSet& other);
  // In ascending order.
  std::vector<std::uint32_t> Elements() const;

 private:
  static constexpr std::size_t kBits = 64;
  std::vector<std::uint64_t> words_;
};

// Returns, by label, the locals that are live at the start of each loop and at each resume point.
// Those of a resume point include what the handlers need if the call throws.
std::vector<LocalSet> LiveLocals(const FunctionCode& code);

}  // namespace backtab

#endif  // BACKTAB_SDK_REWRITE_LIVENESS_H_
