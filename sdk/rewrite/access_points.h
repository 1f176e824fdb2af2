// The pass of -fsimulation: points at which the simulator can switch threads between accesses to
// memory (sdk/kernel/gate/switch_points.h).
//
// A point is a call with the address of the access and the number of its site. It comes before
// each load, store and atomic instruction, so these stay indivisible. It also comes before each
// call of the C library, whose first argument counts as the address. The C library itself gets no
// points: its locks and its allocator rely on not being interrupted.

#ifndef BACKTAB_SDK_REWRITE_ACCESS_POINTS_H_
#define BACKTAB_SDK_REWRITE_ACCESS_POINTS_H_

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>

namespace backtab {

// The function that points call. Nothing else refers to it, so the linker has to be told.
inline constexpr std::string_view kAccessPointFunction = "backtab_point_at_access";

struct AccessPoints {
  std::uint64_t function;           // kAccessPointFunction
  std::set<std::uint64_t> allowed;  // the functions that get points
  std::set<std::uint64_t> library;  // the functions of the C library
};

// Returns nothing for a module that is not understood. Code moves.
std::optional<std::string> WithAccessPoints(std::string_view module, const AccessPoints& points);

}  // namespace backtab

#endif  // BACKTAB_SDK_REWRITE_ACCESS_POINTS_H_
