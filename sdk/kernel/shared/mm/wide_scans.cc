#include "shared/mm/wide_scans.h"

#include "gate/card_table.h"

#ifdef __wasm__
#define WITH_SIMD [[gnu::target("simd128")]]
#else
#define WITH_SIMD
#endif

namespace kernel {
namespace {

using WordPair __attribute__((vector_size(16), aligned(1), may_alias)) = uint64_t;

}  // namespace

WITH_SIMD size_t CountZeroWords(const uint64_t* words, size_t count) {
  constexpr size_t kStride = 16;
  size_t done = 0;
  for (; done + kStride <= count; done += kStride) {
    const WordPair* const pairs = reinterpret_cast<const WordPair*>(words + done);
    const WordPair any = ((pairs[0] | pairs[1]) | (pairs[2] | pairs[3])) |
                         ((pairs[4] | pairs[5]) | (pairs[6] | pairs[7]));
    if ((any[0] | any[1]) != 0) break;
  }
  while (done < count && words[done] == 0) ++done;
  return done;
}

WITH_SIMD bool AreEqualCards(const uint8_t* one, const uint8_t* other) {
  for (size_t at = 0; at < kCardSize; at += 4 * sizeof(WordPair)) {
    const WordPair* const a = reinterpret_cast<const WordPair*>(one + at);
    const WordPair* const b = reinterpret_cast<const WordPair*>(other + at);
    const WordPair any = ((a[0] ^ b[0]) | (a[1] ^ b[1])) | ((a[2] ^ b[2]) | (a[3] ^ b[3]));
    if ((any[0] | any[1]) != 0) return false;
  }
  return true;
}

}  // namespace kernel
