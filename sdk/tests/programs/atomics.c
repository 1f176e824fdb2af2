// Atomic operations of every size, as they are when nothing runs in parallel.
#include <inttypes.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdio.h>

#define TRY(type, format)                                                \
  do {                                                                   \
    static _Atomic type value = (type) - 5;                              \
    printf("%s", #type);                                                 \
    printf(" %" format, (type)atomic_fetch_add(&value, 7));              \
    printf(" %" format, (type)atomic_fetch_sub(&value, 3));              \
    printf(" %" format, (type)atomic_fetch_or(&value, 0x55));            \
    printf(" %" format, (type)atomic_fetch_and(&value, 0x7c));           \
    printf(" %" format, (type)atomic_fetch_xor(&value, 0xff));           \
    printf(" %" format, (type)atomic_exchange(&value, (type) - 1));      \
    type expected = 3;                                                   \
    bool changed = atomic_compare_exchange_strong(&value, &expected, 9); \
    printf(" %d %" format, changed, expected);                           \
    changed = atomic_compare_exchange_strong(&value, &expected, 9);      \
    printf(" %d %" format, changed, (type)atomic_load(&value));          \
    atomic_store(&value, 100);                                           \
    atomic_thread_fence(memory_order_seq_cst);                           \
    printf(" %" format "\n", (type)(value += 50));                       \
  } while (0)

typedef struct {
  int64_t parts[3];
} Large;

#ifdef __clang__
#pragma clang diagnostic ignored "-Watomic-alignment"
#endif

static void TryLarge(void) {
  static _Atomic Large value;
  atomic_store(&value, ((Large){{1, 2, 3}}));
  Large expected = atomic_exchange(&value, ((Large){{4, 5, 6}}));
  for (int round = 0; round < 2; ++round) {
    const bool changed = atomic_compare_exchange_strong(&value, &expected, ((Large){{7, 8, 9}}));
    const Large now = atomic_load(&value);
    printf("large %d %d %d\n", changed, (int)expected.parts[2], (int)now.parts[2]);
  }
}

int main(void) {
  TryLarge();
  TRY(int8_t, "hhd");
  TRY(uint8_t, "hhu");
  TRY(int16_t, "hd");
  TRY(uint16_t, "hu");
  TRY(int32_t, "d");
  TRY(uint32_t, "u");
  TRY(int64_t, PRId64);
  TRY(uint64_t, PRIu64);
  return 0;
}
