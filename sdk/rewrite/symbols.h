// The functions and globals of a linked module by name and origin, from wasm-ld's map.
//
// Indices stay valid across passes, which only append. The map must outlive this object.

#ifndef BACKTAB_SDK_REWRITE_SYMBOLS_H_
#define BACKTAB_SDK_REWRITE_SYMBOLS_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string_view>

#include "link_map.h"

namespace backtab {

class Symbols {
 public:
  Symbols(std::string_view module, std::string_view link_map);

  std::string_view link_map() const { return link_map_; }
  // The functions that the linker placed, by index.
  const std::map<std::uint64_t, Origin>& functions() const { return functions_; }

  std::optional<std::uint64_t> FindFunction(std::string_view name) const;
  std::optional<std::uint64_t> FindGlobal(std::string_view name) const;

 private:
  std::string_view link_map_;
  std::map<std::uint64_t, Origin> functions_;
};

}  // namespace backtab

#endif  // BACKTAB_SDK_REWRITE_SYMBOLS_H_
