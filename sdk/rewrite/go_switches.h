// Adds the points at which the simulator can stall a goroutine (docs/internals/scheduling.md).

#ifndef BACKTAB_SDK_REWRITE_GO_SWITCHES_H_
#define BACKTAB_SDK_REWRITE_GO_SWITCHES_H_

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace backtab {

// The lowest five bits of a site. sdk/go/std/runtime/simulator.go and shim/src/sim/go/points.ts
// have them too. Programs and the simulator may be of different releases, so they never change.
enum class GoEvent : std::uint8_t {
  kRead,
  kWrite,
  kAtomic,
  kChannel,
  kSync,
  kTimer,
  kInLibrary,
  kSystemCall,
  kLock,
  kUnlock,
  kYield,
  kGo,
  kStart,
  kExit,
  kThread,
};

// What a call of this function is, if it gets a point.
std::optional<GoEvent> GoEventOf(std::string_view callee);

struct GoSwitches {
  std::vector<std::optional<GoEvent>> events;  // by function
  std::uint64_t enabled;                       // a global
  std::uint64_t point;                         // takes an address, a site and a program counter
  std::uint64_t before_call;                   // takes a site
  // Only with -fsimulation. The function for an access with such operands takes those, the offset,
  // a site and a program counter, and returns the operands.
  std::function<std::uint64_t(const std::string& operands)> before_access;
  // A global, which is added to negative sites. Those are in code that all share, such as that of
  // maps. It stands for the program's last call, or is 0 to skip them after one of the library.
  std::uint64_t caller;
  std::int32_t sites;
};

// Returns the new body of a function that RewriteGoFunction has understood.
std::string WithGoSwitches(std::string_view body, std::uint64_t index, std::string_view name,
                           GoSwitches& switches);

}  // namespace backtab

#endif  // BACKTAB_SDK_REWRITE_GO_SWITCHES_H_
