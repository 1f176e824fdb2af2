// The entry points of a program: wasi:cli/run, and the layout by which a shared kernel starts it.
// With BACKTAB_REACTOR, `_initialize` takes the place of wasi:cli/run; see reactor.c.
//
// musl learns of thread_local variables and of the size of threads' stacks from ELF's program
// headers, so two of them are made up here.
#include <elf.h>
#include <stdlib.h>

#include "../kernel/gate/interface.h"
#include "libc.h"

enum { kThreadStackSize = 1 << 20 };

// The room at the end of the main stack for the frames that are not checked.
enum { kReserve = 16 << 10 };

// The driver finds the mark and fills in the rest, which wasm-ld has no symbols for.
static const volatile struct {
  char mark[16];
  size_t size;
  size_t alignment;
  uint32_t constants_address;
  uint32_t constants_size;
} storage = {.mark = "backtab:storage"};

// Defined by the linker.
extern char __stack_low[], __stack_high[], __heap_base[];

// In sdk/kernel/gate.
uint64_t backtab_gate_slot(long, long, long, long, long, long, long, long);
uint32_t backtab_stack_pointer(void);
void backtab_stack_base(void *), backtab_stack_call_deeper(void *);
_Bool backtab_stack_move_window(uintptr_t);
extern _Thread_local char *backtab_stack_limit;

long __kernel_start(long, long, long, long, long, long);
void __wasm_call_ctors(void);
int __main_void(void);
void __start_reactor(void);

// In programs with the C++ library: calls std::terminate for an exception that `run` lets escape.
weak void *backtab_run_terminating(void *(*run)(void *), void *argument);

// In programs that fork: the base of a stack (libc/process/continuation.h).
weak void __run_forkable(void (*function)(void *), void *argument);

// The arguments for main, as Linux lays them out on the stack.
hidden long *__initial_stack;

static void *Run(void *unused) {
  (void)unused;
#ifdef BACKTAB_REACTOR
  __start_reactor();
  return NULL;
#else
  __wasm_call_ctors();
  exit(__main_void());
#endif
}

static void Start(void *unused) {
  static Elf32_Phdr headers[] = {{.p_type = PT_TLS},
                                 {.p_type = PT_GNU_STACK, .p_memsz = kThreadStackSize}};
  static const long auxv[] = {AT_PHDR, (long)headers, AT_PHENT, sizeof *headers, AT_PHNUM, 2};
  headers[0].p_vaddr = (Elf32_Addr)__builtin_wasm_tls_base();
  headers[0].p_filesz = headers[0].p_memsz = storage.size;
  headers[0].p_align = storage.alignment;

  // NOLINTNEXTLINE(performance-no-int-to-ptr)
  __initial_stack = (long *)__kernel_start((long)auxv, 0, 0, 0, 0, 0);
  if (!__initial_stack) __builtin_trap();
  char **arguments = (char **)__initial_stack + 1;
  __init_libc(arguments + __initial_stack[0] + 1, arguments[0]);
  const size_t eighth = (size_t)(__stack_high - __stack_low) / 8;
  backtab_stack_limit = __stack_low + (eighth < kReserve ? eighth : kReserve);
  if (backtab_run_terminating) {
    backtab_run_terminating(Run, unused);
  } else {
    Run(unused);
  }
}

static void Begin(void *unused) {
  if (__run_forkable) __run_forkable(Start, unused);
  Start(unused);
}

#ifdef BACKTAB_REACTOR
__attribute__((export_name("_initialize"))) void _initialize(void) { Start(NULL); }
#else
__attribute__((export_name("wasi:cli/run@0.2.0#run"))) int _start(void) {
  Begin(NULL);
  return 1;
}
#endif

// The host calls this on a new instance, before anything else.
__attribute__((export_name("backtab:layout"))) const struct ImageLayout *backtab_layout(void) {
  static struct ImageLayout layout;
  layout.call_slot = (uint32_t)backtab_gate_slot;
  layout.main_function = (uint32_t)Begin;
  layout.stack_pointer = backtab_stack_pointer();
  layout.thread_pointer = (uint32_t)__builtin_wasm_tls_base();
  layout.stack_low = (uint32_t)__stack_low;
  layout.constants_begin = storage.constants_address;
  layout.constants_end = storage.constants_address + storage.constants_size;
  layout.heap_begin = (uint32_t)__heap_base;
  return &layout;
}

// The place in the function table at which the host may put a function that calls the present one
// on a new stack (kernel/gate/stack_chain.h).
__attribute__((export_name("backtab:stack-base"))) uint32_t backtab_stack_slot(void) {
  // The driver adds the calls of these.
  __attribute__((unused)) void *volatile linked[] = {backtab_stack_move_window,
                                                     backtab_stack_call_deeper};
  return (uint32_t)backtab_stack_base;
}
