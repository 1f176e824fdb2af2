// musl compares one byte at a time, which takes several times as long.
#include <stdint.h>
#include <string.h>

typedef uint64_t __attribute__((aligned(1), may_alias)) Word;

int memcmp(const void *left, const void *right, size_t size) {
  const unsigned char *l = left, *r = right;
  size_t at = 0;
  for (const size_t words_end = size & -sizeof(Word); at < words_end; at += sizeof(Word)) {
    const uint64_t difference = *(const Word *)(l + at) ^ *(const Word *)(r + at);
    if (difference == 0) continue;
    // The first byte is the lowest.
    at += __builtin_ctzll(difference) / 8;
    return l[at] - r[at];
  }
  for (; at < size; ++at) {
    if (l[at] != r[at]) return l[at] - r[at];
  }
  return 0;
}
