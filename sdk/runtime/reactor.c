// What a program of -mexec-model=reactor has beside crt1.c. The host calls its exports on the first
// thread, which therefore returns after the constructors.
#include <features.h>
#include <stdio.h>
#include <stdlib.h>

void __wasm_call_ctors(void);

// In reactor_main.c, which the driver adds if the linker's map has one of the three names below.
weak void __start_main_thread(void);
weak int __main_void(void);
weak int __main_argc_argv(int count, char **arguments);
weak int main(int count, char **arguments, char **environment);

hidden void __start_reactor(void) {
  __attribute__((unused)) void *volatile linked[] = {__main_void, __main_argc_argv, main};
  // No call of `exit` may ever flush it.
  setvbuf(stdout, NULL, _IOLBF, 0);
  __wasm_call_ctors();
  if (__start_main_thread) __start_main_thread();
}

// In sdk/kernel/process/between_calls.cc.
void backtab_catch_up(void);

__attribute__((export_name("backtab:between-calls"))) hidden void __between_calls(void) {
  backtab_catch_up();
}

// In programs with the C++ library.
weak void backtab_terminate_if_uncaught(void);

// The host calls this after an exception has left an export. A handler around each export would
// cost every call.
__attribute__((export_name("backtab:uncaught"))) hidden void __uncaught(void) {
  if (backtab_terminate_if_uncaught) backtab_terminate_if_uncaught();
}

// Allocates the arguments of exports. The kernel's cabi_realloc could take them for the result of
// another thread's read.
__attribute__((export_name("cabi_export_realloc"))) void *backtab_allocate_argument(
    void *old, size_t old_size, size_t alignment, size_t size) {
  // Bindings do not free an empty list.
  if (size == 0) return (void *)alignment;  // NOLINT(performance-no-int-to-ptr)
  void *const block = realloc(old_size == 0 ? NULL : old, size);
  if (block == NULL) __builtin_trap();
  return block;
}
