// Atomic operations on objects that are too large for an instruction. Linux has them in libatomic.
//
// They need no lock: threads take turns, and the C library's loops have no preemption points.
#include <stdbool.h>
#include <stddef.h>
#include <string.h>

// C cannot define functions with the names of built-in ones.
void Load(size_t size, void *object, void *result, int order) __asm__("__atomic_load");
void Store(size_t size, void *object, void *value, int order) __asm__("__atomic_store");
void Exchange(size_t size, char *object, char *value, char *result,
              int order) __asm__("__atomic_exchange");
bool CompareExchange(size_t size, void *object, void *expected, void *value, int success,
                     int failure) __asm__("__atomic_compare_exchange");
bool IsLockFree(size_t size, void *object) __asm__("__atomic_is_lock_free");

void Load(size_t size, void *object, void *result, int order) {
  (void)order;
  memmove(result, object, size);
}

void Store(size_t size, void *object, void *value, int order) {
  (void)order;
  memmove(object, value, size);
}

// `value` and `result` may be the same.
void Exchange(size_t size, char *object, char *value, char *result, int order) {
  (void)order;
  for (size_t i = 0; i < size; ++i) {
    const char old = object[i];
    object[i] = value[i];
    result[i] = old;
  }
}

bool CompareExchange(size_t size, void *object, void *expected, void *value, int success,
                     int failure) {
  (void)success, (void)failure;
  const bool is_equal = memcmp(object, expected, size) == 0;
  memmove(is_equal ? object : expected, is_equal ? value : object, size);
  return is_equal;
}

bool IsLockFree(size_t size, void *object) {
  return size <= 8 && (size & (size - 1)) == 0 && ((size_t)object & (size - 1)) == 0;
}
