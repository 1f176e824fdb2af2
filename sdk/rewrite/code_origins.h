// Where code was before passes moved it.
//
// Debug information refers to offsets in the code section, and is left as it is. A custom section
// maps offsets back for stack traces (shim/src/abi/dwarf/origins.ts). For each function, in order,
// it has a vector of bytes with pairs of LEB128 numbers: an unsigned step of the offset in the
// body, and a signed step of the address in the debug information. Both start at zero, and a pair
// applies until the next. Functions that passes have added have no pairs, or are missing at the
// end.

#ifndef BACKTAB_SDK_REWRITE_CODE_ORIGINS_H_
#define BACKTAB_SDK_REWRITE_CODE_ORIGINS_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "module_reader.h"

namespace backtab {

inline constexpr std::string_view kOriginsSection = "backtab:origins";

// From `offset` on, the new code is the old code from `origin` on.
struct CodeOrigin {
  std::uint32_t offset;
  std::uint32_t origin;
};

class OriginsWriter : ModuleReader {
 public:
  // `earlier` has the contents of the section, if an earlier pass has moved code.
  explicit OriginsWriter(std::optional<std::string_view> earlier);

  // Adds the next function. It was made from the body with that `position` and `address` in the
  // code section. `moves` count from the start of the new and the old body, and the first has the
  // offset zero.
  void AddFunction(std::size_t position, std::size_t address, const std::vector<CodeOrigin>& moves);

  const std::string& contents() const { return contents_; }

 private:
  void ReadSection(const Section& /*section*/) override {}
  std::vector<CodeOrigin> ReadEarlier(std::size_t position);

  const bool has_earlier_;
  std::vector<std::uint64_t> earlier_;  // where the vector of each function is
  std::string contents_;
};

}  // namespace backtab

#endif  // BACKTAB_SDK_REWRITE_CODE_ORIGINS_H_
