// Calls the function of makecontext. WebAssembly needs a call of the right type for each count of
// arguments. The driver knows by this function that a program switches contexts.
#include "context.h"

// clang-format off
#define LIST_1(item) item(0)
#define LIST_2(item) LIST_1(item), item(1)
#define LIST_3(item) LIST_2(item), item(2)
#define LIST_4(item) LIST_3(item), item(3)
#define LIST_5(item) LIST_4(item), item(4)
#define LIST_6(item) LIST_5(item), item(5)
#define LIST_7(item) LIST_6(item), item(6)
#define LIST_8(item) LIST_7(item), item(7)
#define LIST_9(item) LIST_8(item), item(8)
#define LIST_10(item) LIST_9(item), item(9)
#define LIST_11(item) LIST_10(item), item(10)
#define LIST_12(item) LIST_11(item), item(11)
#define LIST_13(item) LIST_12(item), item(12)
#define LIST_14(item) LIST_13(item), item(13)
#define LIST_15(item) LIST_14(item), item(14)
#define LIST_16(item) LIST_15(item), item(15)
// clang-format on

#define TYPE(index) long
#define VALUE(index) entry->arguments[index]
#define CASE(count) \
  case count:       \
    return ((void (*)(LIST_##count(TYPE)))entry->function)(LIST_##count(VALUE))

_Static_assert(kMostArguments == 16, "each count needs a case");

void __call_entry(const struct Entry *entry) {
  switch (entry->count) {
    // clang-format off
    CASE(1); CASE(2); CASE(3); CASE(4); CASE(5); CASE(6); CASE(7); CASE(8);
    CASE(9); CASE(10); CASE(11); CASE(12); CASE(13); CASE(14); CASE(15); CASE(16);
    // clang-format on
    default:
      return entry->function();
  }
}
