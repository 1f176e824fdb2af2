// Tells AddressSanitizer of threads, and clears the redzones of frames that end without returning.

#include <signal.h>
#include <ucontext.h>

#include "../../kernel/thread/interface.h"
#include "asan/asan_poisoning.h"
#include "asan/asan_stack.h"
#include "asan/asan_thread.h"
#include "platform.h"
#include "sanitizer_common/sanitizer_allocator_internal.h"

// The first fields of ContextStack in sdk/libc/context/switch.c. Null on a thread's own stack.
struct ContextStack {
  size_t low;
  size_t size;
};
extern "C" constinit thread_local ContextStack* __context_stack;

namespace __asan {
namespace {

constinit thread_local void* thread_context = nullptr;
constinit thread_local StackRange signal_stack = {};

struct Start {
  CloneArguments original;
  AsanThread* thread;
};

void RunThread(void* argument) {
  const auto [original, thread] = *static_cast<Start*>(argument);
  InternalFree(argument);
  thread_stack = {original.stack_low, original.stack_top};
  SetCurrentThread(thread);
  thread->ThreadStart(GetTid());
  original.function(original.argument);
  thread->Destroy();
}

void Unpoison(StackRange stack) {
  const uptr low = RoundUpTo(stack.low, ASAN_SHADOW_GRANULARITY);
  const uptr high = RoundDownTo(stack.high, ASAN_SHADOW_GRANULARITY);
  if (low < high && AddrIsInMem(low)) PoisonShadow(low, high - low, 0);
}

StackRange RangeOf(const stack_t& stack) {
  const auto low = reinterpret_cast<uptr>(stack.ss_sp);
  return {low, low + stack.ss_size};
}

StackRange OwnStack() {
  StackRange stack;
  GetThreadStackTopAndBottom(false, &stack.high, &stack.low);
  return stack;
}

}  // namespace

// RunThread takes the place of a destructor.
void AsanTSDInit(void (* /*destructor*/)(void*)) {}
void PlatformTSDDtor(void* /*context*/) {}
void* AsanTSDGet() { return thread_context; }
void AsanTSDSet(void* context) { thread_context = context; }

BEFORE(__kernel_clone_thread, CloneArguments* arguments) {
  AsanInitFromRtl();
  if (flags()->strict_init_order) StopInitOrderChecking();
  GET_STACK_TRACE_THREAD;
  auto* const start = static_cast<Start*>(InternalAlloc(sizeof(Start)));
  *start = {*arguments, AsanThread::Create(GetCurrentTidOrInvalid(), &stack, /*detached=*/true)};
  arguments->function = RunThread;
  arguments->argument = start;
}

AFTER(__kernel_sigaltstack, uptr result, const stack_t* stack) {
  if (result == 0 && stack != nullptr) signal_stack = RangeOf(*stack);
}

// __asan_handle_no_return calls this.
bool PlatformUnpoisonStacks() {
  const uptr pointer = GET_CURRENT_FRAME();
  const ContextStack* const context = __context_stack;
  const StackRange stack =
      context != nullptr ? StackRange{context->low, context->low + context->size} : OwnStack();
  if (signal_stack.Contains(pointer)) {
    Unpoison(signal_stack);
    Unpoison(stack);
  } else {
    Unpoison({stack.Contains(pointer) ? pointer : stack.low, stack.high});
  }
  return true;
}

BEFORE(makecontext, const ucontext_t* context) { Unpoison(RangeOf(context->uc_stack)); }

// The compiler handles only the jumps that begin in instrumented code.
BEFORE(_Unwind_RaiseException) { __asan_handle_no_return(); }
BEFORE(__wasm_longjmp) { __asan_handle_no_return(); }
BEFORE(__throw_jump) { __asan_handle_no_return(); }
// A context may be resumed at an outer frame, or never.
BEFORE(__switch_context) { PlatformUnpoisonStacks(); }
// The child of vfork has used its parent's stack.
BEFORE(__kernel_execve) { __asan_handle_no_return(); }
BEFORE(__kernel_execveat) { __asan_handle_no_return(); }

}  // namespace __asan

// Thread-local variables have no redzones, and those of the main thread count as globals.
void __sanitizer::GetThreadStackAndTls(bool /*main*/, uptr* low, uptr* high, uptr* tls_begin,
                                       uptr* tls_end) {
  GetThreadStackTopAndBottom(false, high, low);
  *tls_begin = *tls_end = 0;
}
