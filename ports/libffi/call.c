// libffi's calls.

#include <alloca.h>
#include <ffi.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "convention.h"

int __backtab_dynamic_call(void (*function)(void), const uint64_t* arguments, uint64_t* result);

bool (*ffi_wasm32_call_closure)(void (*function)(void), uint64_t* parameters, uint64_t* result);

// Copies a scalar, and extends a small integer to 32 bits.
static void StoreScalar(void* to, const ffi_type* type, const void* value) {
  if (type->size >= sizeof(ffi_arg)) {
    memcpy(to, value, type->size);
    return;
  }
  const ffi_sarg extended = type->type == FFI_TYPE_SINT8    ? *(const int8_t*)value
                            : type->type == FFI_TYPE_SINT16 ? *(const int16_t*)value
                            : type->type == FFI_TYPE_UINT8  ? *(const uint8_t*)value
                                                            : *(const uint16_t*)value;
  memcpy(to, &extended, sizeof extended);
}

ffi_status ffi_prep_cif_machdep(ffi_cif* cif) {
  cif->fixed_arguments = cif->nargs;
  // Room for all arguments, which is enough both for the copies and for the variable ones.
  cif->bytes = 0;
  for (unsigned i = 0; i < cif->nargs; i++) {
    cif->bytes += RoundUp(cif->arg_types[i]->size, sizeof(long double));
  }
  return FFI_OK;
}

ffi_status ffi_prep_cif_machdep_var(ffi_cif* cif, unsigned fixed, unsigned total) {
  ffi_prep_cif_machdep(cif);
  cif->flags = kVariadic;
  cif->fixed_arguments = fixed;
  return FFI_OK;
}

void ffi_call(ffi_cif* cif, void (*function)(void), void* result, void** values) {
  const ffi_type* result_type = Unwrapped(cif->rtype);
  const bool result_in_memory = IsReturnedInMemory(result_type);
  uint64_t parameters[2 * cif->nargs + 2];
  uint64_t* next = parameters;
  if (result_in_memory) *next++ = (uintptr_t)(result ? result : alloca(result_type->size));

  char* copy = alloca(cif->bytes);
  char* const variable = alloca(cif->bytes);
  size_t variable_size = 0;
  for (unsigned i = 0; i < cif->nargs; i++) {
    const ffi_type* type = Unwrapped(cif->arg_types[i]);
    const void* value = values[i];
    void* address = copy;
    if (IsAggregate(type)) {
      memcpy(copy, value, type->size);
      copy += RoundUp(type->size, sizeof(long double));
      type = &ffi_type_pointer;
      value = (const void*)&address;
    }
    if (i < cif->fixed_arguments) {
      StoreScalar(next, type, value);
      next += type->type == FFI_TYPE_LONGDOUBLE ? 2 : 1;
    } else {
      variable_size = RoundUp(variable_size, type->alignment);
      StoreScalar(variable + variable_size, type, value);
      variable_size += RoundUp(type->size, sizeof(ffi_arg));
    }
  }
  if (cif->flags == kVariadic) *next = (uintptr_t)variable;

  uint64_t returned = 0;
  const bool was_closure =
      ffi_wasm32_call_closure && ffi_wasm32_call_closure(function, parameters, &returned);
  if (!was_closure && !__backtab_dynamic_call(function, parameters, &returned)) {
    fprintf(stderr, "ffi_call: %p is not a function that was linked into the program\n", function);
    abort();
  }
  if (!result || result_in_memory || result_type->type == FFI_TYPE_VOID) return;
  if (cif->rtype->type == FFI_TYPE_STRUCT) {
    memcpy(result, &returned, result_type->size);
  } else {
    StoreScalar(result, result_type, &returned);
  }
}
