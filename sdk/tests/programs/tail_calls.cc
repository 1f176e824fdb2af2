// Chains of tail calls between coroutines, together with what the passes of sdk/rewrite add.
// Without arguments it prints "ok"; macros choose the parts. An argument names an error to make.
#include <assert.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <ucontext.h>
#include <unistd.h>

#include <coroutine>

namespace {

constexpr int kAwaits = 1'000'000;
constexpr int kDepth = 40'000;

struct Task {
  struct promise_type;
  using Handle = std::coroutine_handle<promise_type>;
  struct Return : std::suspend_always {
    std::coroutine_handle<> await_suspend(Handle self) noexcept { return self.promise().waiter; }
  };
  struct promise_type {
    Task get_return_object() { return {Handle::from_promise(*this)}; }
    std::suspend_always initial_suspend() { return {}; }
    Return final_suspend() noexcept { return {}; }
    Return yield_value(int) { return {}; }
    void return_void() {}
    void unhandled_exception() { abort(); }

    std::coroutine_handle<> waiter = std::noop_coroutine();
  };

  ~Task() { handle.destroy(); }
  bool await_ready() { return false; }
  Handle await_suspend(std::coroutine_handle<> waiter) {
    handle.promise().waiter = waiter;
    return handle;
  }
  void await_resume() {}

  Handle handle;
};

Task Count(int& count) {
  for (;;) co_yield ++count;
}

Task Loop(int& count, void (*halfway)()) {
  Task counter = Count(count);
  while (count < kAwaits) {
    co_await counter;
    if (count == kAwaits / 2) halfway();  // in Loop
  }
}

[[gnu::noinline]] void AwaitMany(void (*halfway)() = [] {}) {
  int count = 0;
  Loop(count, halfway).handle.resume();  // in AwaitMany
  assert(count == kAwaits);
}

// These two recurse through pointers of the type that coroutines tail-call.
int depth;
void (*volatile descend)(int);
void Descend(int levels) {
  levels == 0 ? AwaitMany() : descend(levels - 1);
  ++depth;
}

Task Nest(int levels) {
  Task counter = Count(depth);
  co_await counter;
  if (levels > 1) Nest(levels - 1).handle.resume();
}

void Recurse() {
  descend = Descend;
  descend(kDepth - 1);
  Nest(kDepth / 4).handle.resume();
  assert(depth == kDepth + kDepth / 4);
}

#ifdef __wasm_tail_call__
using Vector = int __attribute__((vector_size(16)));
double Even(long long count, double sum, Vector step);
auto* volatile even = Even;

[[gnu::noinline]] double Odd(long long count, double sum, Vector step) {
  [[clang::musttail]] return even(count - 1, sum + step[1], step);
}

double Even(long long count, double sum, Vector step) {
  if (count == 0) return sum;
  [[clang::musttail]] return Odd(count - 1, sum + step[0], step);
}
#endif

#ifdef PREEMPTION
volatile sig_atomic_t stopped;

Task Spin() {
  int count = 0;
  for (Task counter = Count(count); !stopped; count = 0) co_await counter;
}

[[gnu::noinline]] void Pong();
[[gnu::noinline]] void Ping() {
  if (!stopped) [[clang::musttail]]
    return Pong();
}
void Pong() { [[clang::musttail]] return Ping(); }

void Interrupt(void (*spin)()) {
  stopped = 0;
  signal(SIGALRM, [](int) { stopped = 1; });
  const itimerval soon = {{}, {0, 20'000}};
  setitimer(ITIMER_REAL, &soon, nullptr);
  spin();
}
#endif

#ifdef FORK
void Fork() {
  static pid_t child;
  auto* shared = static_cast<int*>(
      mmap(nullptr, sizeof(int), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0));
  AwaitMany([] { child = fork(); });
  if (child == 0) {
    Loop(*shared, [] {}).handle.resume();
    _exit(0);
  }
  int status = 1;
  waitpid(child, &status, 0);
  assert(status == 0 && *shared == kAwaits);
}
#endif

#ifdef CONTEXTS
void SwitchContexts() {
  static ucontext_t outer;
  static ucontext_t inner;
  static char stack[1 << 16];
  getcontext(&inner);
  inner.uc_stack = {stack, 0, sizeof stack};
  inner.uc_link = &outer;
  makecontext(&inner, [] { AwaitMany([] { swapcontext(&inner, &outer); }); }, 0);
  for (int i = 0; i < 2; ++i) AwaitMany([] { swapcontext(&outer, &inner); });
}
#endif

[[gnu::noinline]] size_t Length(const char* text) { return strlen(text); }

void Overread() {
  static char text[] = {'a', 'b', 'c'};
  char* volatile pointer = text;
  printf("%zu\n", Length(pointer));
}

}  // namespace

int main(int count, char** arguments) {
  if (count > 1) AwaitMany(strcmp(arguments[1], "overread") == 0 ? Overread : abort);  // in main
  AwaitMany();
#ifndef SHALLOW
  Recurse();
#endif
#ifdef __wasm_tail_call__
  assert(Even(kAwaits, 0.5, Vector{1, 3}) == 2 * kAwaits + 0.5);
#endif
#ifdef PREEMPTION
  Interrupt([] { Spin().handle.resume(); });
  Interrupt(Ping);
#endif
#ifdef FORK
  Fork();
#endif
#ifdef CONTEXTS
  SwitchContexts();
#endif
#ifdef THREADS
  static pthread_t thread;
  const auto run = [](void* result) {
    AwaitMany();
    return result;
  };
  pthread_create(&thread, nullptr, run, nullptr);
  AwaitMany([] { pthread_join(thread, nullptr); });
#endif
  puts("ok");
}
