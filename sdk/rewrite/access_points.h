// The pass of -fsimulation. It puts two calls before each load, store and atomic instruction:
//
// - A point, at which the simulator can switch threads (sdk/kernel/gate/switch_points.h). It gets
//   the address and the number of its site. A point also comes before each call of the C library,
//   whose first argument counts as the address. The C library itself gets no points: its locks and
//   its allocator rely on not being interrupted. Nor does a frame whose address stays in its
//   function.
// - A check of the address (memory_checks.h). It comes second, because other threads may free or
//   unmap the memory at the point.

#ifndef BACKTAB_SDK_REWRITE_ACCESS_POINTS_H_
#define BACKTAB_SDK_REWRITE_ACCESS_POINTS_H_

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "symbols.h"

namespace backtab {

// Nothing else refers to the files of these functions, so the linker has to be told.
inline constexpr std::string_view kAccessPointFunction = "backtab_point_at_access";
inline constexpr std::string_view kWriteCheckFunction = "backtab_check_write";

struct AccessPoints {
  std::uint64_t function;           // kAccessPointFunction
  std::set<std::uint64_t> allowed;  // the functions that get points
  std::set<std::uint64_t> checked;  // those, and the others that get checks
  std::set<std::uint64_t> library;  // the functions of the C library
  std::set<std::uint64_t> variadic;
};

// Returns nothing for a module that is not understood. Code moves.
std::optional<std::string> WithAccessPoints(std::string_view module, const Symbols& symbols,
                                            const AccessPoints& points);

}  // namespace backtab

#endif  // BACKTAB_SDK_REWRITE_ACCESS_POINTS_H_
