// What becomes of an exception that nothing catches.
#include <cxxabi.h>
#include <unwind.h>

#include <exception>

namespace {

// WebAssembly has unwound the stack before it is known that an exception is fatal, so the host of a
// library and the simulator note the place of each throw (shim/src/abi/throws.ts). The float gives
// the call a type that hardly any function has, or the rewriter would have to assume that it can
// fork or recurse.
//
// `depth` is the number of exceptions in flight, and is negated for std::terminate.
using Observer = void (*)(float depth, const void *object);

// Reserves the place in the function table at which the host puts its own function.
void Ignore(float /*depth*/, const void * /*object*/) {}

const volatile Observer observer = Ignore;

// The exceptions in flight, the outermost first. Each further one was thrown within a destructor.
constexpr int kMostInFlight = 16;
thread_local _Unwind_Exception *in_flight[kMostInFlight];

_Unwind_Exception **InnermostInFlight() {
  const int depth = std::uncaught_exceptions();
  return depth > 0 && depth <= kMostInFlight ? &in_flight[depth - 1] : nullptr;
}

void ObserveTermination() {
  observer(static_cast<float>(-std::uncaught_exceptions()), abi::__cxa_current_primary_exception());
}

}  // namespace

extern "C" {

// The exception would leave the program for the host, which cannot name it. main and threads run
// inside this function, so it ends in std::terminate, which prints it.
void *backtab_run_terminating(void *(*run)(void *), void *argument) {
  try {
    return run(argument);
  } catch (...) {
    std::terminate();
  }
}

__attribute__((export_name("backtab:throws"))) Observer backtab_throws() { return Ignore; }

_Unwind_Reason_Code __real__Unwind_RaiseException(_Unwind_Exception *header);
_Unwind_Reason_Code __wrap__Unwind_RaiseException(_Unwind_Exception *header) {
  // The thrown object follows its header.
  observer(static_cast<float>(std::uncaught_exceptions()), header + 1);
  if (_Unwind_Exception **slot = InnermostInFlight()) *slot = header;
  return __real__Unwind_RaiseException(header);
}

// The library's std::terminate
[[noreturn]] void __real__ZSt9terminatev() noexcept;

// The compiler calls this when an exception leaves a noexcept function. Natively it would catch the
// exception first, so that the terminate handler can see it.
[[noreturn]] void __wrap__ZSt9terminatev() noexcept {
  ObserveTermination();
  if (_Unwind_Exception **slot = InnermostInFlight()) abi::__cxa_begin_catch(*slot);
  __real__ZSt9terminatev();
}

// The end of an exception that has left an export of a library; see reactor.c.
void backtab_terminate_if_uncaught() {
  if (std::uncaught_exceptions() > 0) __wrap__ZSt9terminatev();
}

// A program's own call of std::terminate catches nothing. build-libcxx.sh gives it this name.
[[noreturn]] void backtab_terminate() noexcept {
  ObserveTermination();
  __real__ZSt9terminatev();
}

}  // extern "C"
