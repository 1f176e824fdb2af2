// The two loops in which a switch between processes spends most of its time. They use SIMD, which
// every engine has that runs a shared kernel.

#ifndef BACKTAB_KERNEL_SHARED_MM_WIDE_SCANS_H_
#define BACKTAB_KERNEL_SHARED_MM_WIDE_SCANS_H_

#include <cstddef>
#include <cstdint>

namespace kernel {

// The words in front of the first that is not zero.
size_t CountZeroWords(const uint64_t* words, size_t count);

bool AreEqualCards(const uint8_t* one, const uint8_t* other);

}  // namespace kernel

#endif  // BACKTAB_KERNEL_SHARED_MM_WIDE_SCANS_H_
