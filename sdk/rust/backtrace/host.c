// WebAssembly hides the call stack from the program, so the host reads it. The host replaces two
// functions in the program's table (shim/src/abi/backtraces.ts). In other hosts, they find nothing.
#include <stddef.h>

static size_t NoFrames(void *frames, size_t capacity) {
  (void)frames, (void)capacity;
  return 0;
}

static size_t NoSymbols(void *address, char *text, size_t capacity) {
  (void)address, (void)text, (void)capacity;
  return 0;
}

size_t (*backtab_capture_stack)(void *, size_t) = NoFrames;
size_t (*backtab_symbolize)(void *, char *, size_t) = NoSymbols;

__attribute__((export_name("backtab:capture-stack"))) size_t backtab_capture_slot(void) {
  return (size_t)NoFrames;
}

__attribute__((export_name("backtab:symbolize"))) size_t backtab_symbolize_slot(void) {
  return (size_t)NoSymbols;
}

// A cdylib keeps std's personality function. WebAssembly never calls it, so libunwind lacks these.
__attribute__((weak)) long _Unwind_GetIPInfo(void *context, int *is_exact) {
  (void)context, (void)is_exact;
  __builtin_trap();
}

static long NoBase(void *context) {
  (void)context;
  __builtin_trap();
}

__attribute__((weak, alias("NoBase"))) long _Unwind_GetTextRelBase(void *context);
__attribute__((weak, alias("NoBase"))) long _Unwind_GetDataRelBase(void *context);
