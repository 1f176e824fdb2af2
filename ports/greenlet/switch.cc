// greenlet, with slp_switch for WebAssembly. README.md describes the design.
//
// greenlet copies slices of the stack in memory, and knows nothing of the engine's stack. A switch
// therefore unwinds that into memory first, as fork does. A suspended greenlet has this on the
// stack, from high addresses to low: its frames, the unwound frames, and their Continuation, at
// which its `stack_start` points.

// greenlet takes this for the sign that the platform has slp_switch.
#define STACK_MAGIC 0
static int slp_switch();

#include <pthread.h>
#include <unistd.h>

#include <cerrno>
#include <cstdint>
#include <greenlet.cpp>  // NOLINT(bugprone-suspicious-include)

extern "C" {
#include <continuation.h>
}

namespace {

// The results of slp_switch.
enum : long { kOutOfMemory = -1, kResumed = 0, kStarted = 1 };

constexpr uintptr_t kStackAlignment = 16;

long ResumeTarget(Continuation* next, void* /*unused*/) {
  *next = *reinterpret_cast<const Continuation*>(switching_thread_state->stack_start());
  return kResumed;
}

void RestoreTarget(void* /*unused*/) {
  slp_restore_state_trampoline();
  __with_continuation(ResumeTarget, nullptr);
  Py_FatalError("greenlet: the stack is too full to switch; raise threading.stack_size");
}

long SuspendCurrent(Continuation* next, void* /*unused*/) {
  // This may stay on the stack, where `next` is about to change.
  Continuation suspended = *next;
  if (slp_save_state_trampoline(reinterpret_cast<char*>(&suspended)) != 0) return kOutOfMemory;
  if (!switching_thread_state->active()) return kStarted;
  // The target's slice may cover this frame, so it is restored from below.
  char* const start = const_cast<char*>(switching_thread_state->stack_start());
  next->stack_pointer = __builtin_align_down(start, kStackAlignment);
  next->start = RestoreTarget;
  return 0;
}

// When Python exits, it calls pthread_exit in each daemon thread that wakes. In a greenlet, that
// would run the destructors of its creator's frames, whose memory has been reused. So the thread
// sleeps.
void SleepIfInGreenlet(void* is_main) {
  while (!*static_cast<bool*>(is_main)) pause();
}

void NoteCurrent(const Greenlet& current) {
  static thread_local bool is_main = true;
  static thread_local __ptcb handler;
  // pthread_cleanup_push would keep the handler on the stack.
  if (handler.__f == nullptr) _pthread_cleanup_push(&handler, SleepIfInGreenlet, &is_main);
  is_main = current.main();
}

// greenlet aborts if slp_switch fails, so this undoes its preparations and raises an exception.
[[noreturn]] void Refuse(PyObject* type, const char* message) {
  Greenlet* const target = switching_thread_state;
  switching_thread_state = nullptr;
  target->thread_state()->borrow_current()->g_switchstack_success();
  if (!target->active()) {
    target->stack_state = greenlet::StackState();
    static_cast<UserGreenlet*>(target)->_main_greenlet.CLEAR();
  }
  target->release_args();
  throw PyErrOccurred(type, message);
}

}  // namespace

static int slp_switch() {
  const long result = __with_continuation(SuspendCurrent, nullptr);
  // The link has a barrier in each callback of a library that is not rewritten.
  if (result == -EAGAIN) {
    Refuse(mod_globs->PyExc_GreenletError,
           "cannot switch greenlets in this callback of a C library; switch "
           "after the library has returned");
  }
  if (result == -ENOMEM) Refuse(PyExc_RecursionError, "the stack is too full to switch greenlets");
  NoteCurrent(*switching_thread_state);
  return static_cast<int>(result);
}
