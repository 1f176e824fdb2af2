// Keeps the vectorizer from loops in which two indexes can wrap at different widths, as in
// `ring[(head + i) % 256] ^ key[i % 4]`.
//
// LLVM 22 checks at run time that the wider index does not wrap, and concludes that the narrower
// one does not either. The thresholds in sdk/setup/target.flags stop that only for a loop's trip
// count and dependences. So a loop is marked as vectorized already if it has two kinds of masks,
// remainders or narrow values, counting the functions that it calls. A call
// whose body is not known yet counts as two. The mark also holds in link-time optimization.

#ifndef BACKTAB_SDK_DRIVER_WRAPPING_INDEXES_H_
#define BACKTAB_SDK_DRIVER_WRAPPING_INDEXES_H_

#include <string>
#include <string_view>

namespace backtab {

// `module` is textual IR that is about to be optimized.
std::string WithScalarWrappingLoops(std::string_view module, bool has_lto);

}  // namespace backtab

#endif  // BACKTAB_SDK_DRIVER_WRAPPING_INDEXES_H_
