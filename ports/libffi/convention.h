// clang's calling convention on wasm32, in libffi's terms:
//
// - A scalar is one parameter, except that a long double is two.
// - A structure with a single scalar in it is treated as that scalar. Any other structure, and a
//   complex number, is passed as a pointer to a copy.
// - Those, and a long double, are returned through a pointer that is the first parameter.
// - Variable arguments are in a buffer, whose address is the last parameter.

#ifndef LIBFFI_CONVENTION_H
#define LIBFFI_CONVENTION_H

#include <ffi.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

// The value of ffi_cif's `flags`.
enum { kFixed, kVariadic };

static inline const ffi_type* Unwrapped(const ffi_type* type) {
  const ffi_type* inner = type;
  while (inner->type == FFI_TYPE_STRUCT && inner->elements[0] && !inner->elements[1]) {
    inner = inner->elements[0];
  }
  return inner->size == type->size ? inner : type;
}

static inline bool IsAggregate(const ffi_type* type) {
  return type->type == FFI_TYPE_STRUCT || type->type == FFI_TYPE_COMPLEX;
}

static inline size_t RoundUp(size_t size, size_t alignment) {
  return (size + alignment - 1) & ~(alignment - 1);
}

static inline bool IsReturnedInMemory(const ffi_type* type) {
  return IsAggregate(type) || type->type == FFI_TYPE_LONGDOUBLE;
}

// Calls `function` if it is a closure. Null until a closure exists, so that other programs do
// without the pool.
extern bool (*ffi_wasm32_call_closure)(void (*function)(void), uint64_t* parameters,
                                       uint64_t* result);

#endif  // LIBFFI_CONVENTION_H
