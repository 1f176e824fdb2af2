// The bodies of the functions that mismatched_calls.h adds to a module.
//
// An adapter does what native calling conventions do: it ignores extra arguments and results, and
// converts between the two sizes of integers. Missing arguments and results are zero. It also moves
// variable arguments to or from memory, whose address is a variadic function's last parameter.

#ifndef BACKTAB_SDK_REWRITE_CALL_ADAPTERS_H_
#define BACKTAB_SDK_REWRITE_CALL_ADAPTERS_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>

#include "module_editor.h"

namespace backtab {

struct AdaptedCall {
  Signature call;
  bool is_variadic_call = false;
  // The arguments that are the first half of a 128-bit number.
  std::set<std::size_t> wide_arguments;
  std::uint64_t callee = 0;
  Signature definition;
  bool is_variadic_definition = false;
};

// Whether only one side has vectors, as when the other was compiled without SIMD.
bool DiffersInVectors(const AdaptedCall& adapted);

// Returns nothing for a call that cannot work, such as one with an integer for a double.
std::optional<std::string> BodyOfCallAdapter(const AdaptedCall& adapted,
                                             std::uint64_t stack_pointer);

}  // namespace backtab

#endif  // BACKTAB_SDK_REWRITE_CALL_ADAPTERS_H_
