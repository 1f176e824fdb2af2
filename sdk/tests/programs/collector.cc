// A conservative collector's view of the stack. Each case keeps an object only in a variable or an
// operand, and prints whether a scan finds it.
#include <pthread.h>
#include <setjmp.h>
#include <sys/wait.h>
#include <ucontext.h>
#include <unistd.h>

#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <cstring>

namespace {

// The object's address, where no scan can take it for a pointer.
volatile uintptr_t hidden;
const char* bottom;
char other_stack[1 << 16];

[[gnu::noinline]] volatile char* Allocate() {
  void* const object = std::calloc(1, 16);
  hidden = ~reinterpret_cast<uintptr_t>(object);
  return static_cast<char*>(object);
}

[[gnu::always_inline]] inline bool Scan(const void* from, const void* to) {
  for (const auto* word = static_cast<const volatile uintptr_t*>(from); word < to; ++word) {
    if (~*word == hidden) return true;
  }
  return false;
}

// Removes what earlier calls have left below the stack pointer.
[[gnu::noinline]] void Wipe() {
  volatile char junk[2048];
  for (volatile char& byte : junk) byte = 0;
}

[[gnu::noinline]] int Collect(const char* name, const char* stack = nullptr) {
  jmp_buf registers = {};
  setjmp(registers);
  const bool found =
      stack != nullptr ? Scan(stack, stack + sizeof other_stack) : Scan(&registers, bottom);
  return std::printf("%s: %s\n", name, found ? "found" : "lost");
}

[[gnu::noinline]] void Use(volatile char* object, int value) { *object = static_cast<char>(value); }

[[gnu::noinline]] void InLocal() {
  volatile char* const object = Allocate();
  Wipe();
  Collect("local");
  *object = 1;
}

[[gnu::noinline]] void InOperand() { Use(Allocate(), (Wipe(), Collect("operand"))); }

[[gnu::noinline]] uint64_t Box() { return reinterpret_cast<uintptr_t>(Allocate()) | 1ULL << 63; }
[[gnu::noinline]] void Unbox(uint64_t box) { hidden = static_cast<uintptr_t>(box >> 32 ^ box); }

[[gnu::noinline]] void InWideLocal() {
  const uint64_t box = Box();
  Wipe();
  Collect("64 bits");
  Unbox(box);
}

[[gnu::noinline]] void Throw() { throw Collect("handler"); }

[[gnu::noinline]] void OnlyForHandler() {
  volatile char* const object = Allocate();
  Wipe();
  try {
    Throw();
  } catch (int value) {
    Use(object, value);
  }
}

[[gnu::noinline]] bool ScanFromOwnBuffer() {
  jmp_buf registers = {};
  volatile char* const object = Allocate();
  setjmp(registers);
  const bool found = Scan(&registers, bottom);
  *object = 1;
  return found;  // NOLINT(clang-analyzer-unix.Malloc)
}

// Only the C library has the array during the comparison.
[[gnu::noinline]] void InLibrary() {
  const auto compare = [](const void*, const void*) { return Collect("library") * 0; };
  void* (*volatile search)(const void*, const void*, size_t, size_t,
                           int (*)(const void*, const void*)) = bsearch;
  search("", const_cast<char*>(Allocate()), 1, 1, compare);
}

volatile int step = 0;

void* Spin(void*) {
  volatile char* const object = Allocate();
  Wipe();
  step = 1;
  while (step == 1) *object = 1;
  return nullptr;
}

void InThread() {
  pthread_attr_t attributes;
  pthread_attr_init(&attributes);
  pthread_attr_setstack(&attributes, other_stack, sizeof other_stack);
  pthread_t thread;
  pthread_create(&thread, &attributes, Spin, nullptr);
  while (step == 0) usleep(100);
  Collect("preempted thread", other_stack);
  step = 2;
  pthread_join(thread, nullptr);
}

void InChildAndContext() {
#ifdef WITH_CONTINUATIONS
  static ucontext_t outer, inner;
  getcontext(&inner);
  inner.uc_stack = {.ss_sp = other_stack, .ss_flags = 0, .ss_size = sizeof other_stack};
  inner.uc_link = &outer;
  makecontext(&inner, [] { Use(Allocate(), swapcontext(&inner, &outer)); }, 0);
  swapcontext(&outer, &inner);
  Collect("context", other_stack);
  swapcontext(&outer, &inner);
  volatile char* const object = Allocate();
  std::fflush(stdout);
  if (fork() != 0) _exit(wait(nullptr) < 0);
  Wipe();
  Collect("child");
  *object = 1;
#endif
}

}  // namespace

int main() {
  const uintptr_t mark = 0;
  bottom = reinterpret_cast<const char*>(&mark);
  volatile char* const object = Allocate();
  Wipe();
  Collect("main");
  *object = 1;
  InLocal();
  InOperand();
  InWideLocal();
  OnlyForHandler();
  Wipe();
  std::printf("own buffer: %s\n", ScanFromOwnBuffer() ? "found" : "lost");
  Wipe();
  InLibrary();
  InThread();
  InChildAndContext();
  bottom = nullptr;
}
