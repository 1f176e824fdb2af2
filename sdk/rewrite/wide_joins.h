// Keeps hundreds of branches from meeting at one label, as those of a parser's actions do.
//
// Where paths join, the optimizer of V8 13 (Node.js 24) takes memory for each path times each value
// of the function: over a gigabyte for PostgreSQL's grammar. The branches therefore meet in groups:
//
//   block $label                       or loop
//     block $end
//       block $group2
//         block $group1
//           …                          branches to $group1 and $group2 in place of $label
//           br $end
//         end br $label
//       end br $label
//     end
//   end

#ifndef BACKTAB_SDK_REWRITE_WIDE_JOINS_H_
#define BACKTAB_SDK_REWRITE_WIDE_JOINS_H_

#include <optional>
#include <string>
#include <string_view>

namespace backtab {

// Returns nothing for a module that has no such label or is not understood, and unless
// `may_move_code`, for one with debug information.
std::optional<std::string> WithoutWideJoins(std::string_view module, bool may_move_code);

}  // namespace backtab

#endif  // BACKTAB_SDK_REWRITE_WIDE_JOINS_H_
