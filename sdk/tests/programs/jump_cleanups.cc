// Prints the cleanups that run around longjmp, which itself runs none.
#include <pthread.h>
#include <setjmp.h>
#include <stdio.h>

#define NOINLINE __attribute__((noinline))

namespace {

sigjmp_buf target;

struct Loud {
  const char* name;
  ~Loud() { puts(name); }
};

void Print(const char** name) { puts(*name); }
void Jump() { siglongjmp(target, 1); }
void Throw() { throw 1; }
void Exit() { pthread_exit(nullptr); }
void (*volatile leave)() = Jump;

void Inlined() {
  const Loud loud{"inlined"};
  leave();
}

NOINLINE void Skipped() {
  const Loud loud{"skipped"};
  Inlined();
}

NOINLINE void WithOtherTarget() {
  const Loud loud{"other target"};
  jmp_buf other;
  if (setjmp(other) == 0) Skipped();
}

NOINLINE void WithoutExceptions() noexcept { Skipped(); }

NOINLINE void CatchingAll() {
  try {
    Skipped();
  } catch (...) {
    puts("caught");
  }
}

NOINLINE void Around(void (*function)()) {
  const Loud loud{"around"};
  __attribute__((cleanup(Print))) const char* name = "attribute";
  if (sigsetjmp(target, 1) == 0) function();
  puts(name + 1);
}

NOINLINE void InHandler(int number) noexcept {
  const Loud loud{"handler"};
  const int before = printf("%d\n", number);
  if (sigsetjmp(target, 0) == 0) Inlined();
  if (sigsetjmp(target, 0) == 0) {
    try {
      Throw();
    } catch (...) {
      Inlined();
    }
  }
  printf("%d\n", before);
}

void* Thread(void* /*unused*/) {
  Around(WithOtherTarget);
  return nullptr;
}

}  // namespace

int main(int argc, char** /*argv*/) {
  void (*const functions[])() = {Jump, Skipped, WithOtherTarget, WithoutExceptions, CatchingAll};
  for (const auto function : functions) Around(function);
  InHandler(argc);
  leave = Throw;
  Around(CatchingAll);
  try {
    Around(WithOtherTarget);
  } catch (int) {
    puts("thrown");
  }
  leave = Exit;
#ifdef WITH_THREAD
  pthread_t thread;
  pthread_create(&thread, nullptr, Thread, nullptr);
  pthread_join(thread, nullptr);
#endif
}
