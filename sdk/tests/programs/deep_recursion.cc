// Recursions that fit Linux's stacks, and need many of the engine's.
#include <pthread.h>
#include <setjmp.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstdio>
#include <cstdlib>

namespace {

constexpr int kDepth = 100'000;
volatile int sink;
sigjmp_buf back;

[[gnu::noinline]] int Descend(int depth, void (*bottom)()) {
  if (depth == 0) return bottom(), 0;
  const int below = Descend(depth - 1, bottom);
  sink = below;
  return below + 1;
}

int Compare(const void* left, const void*) {
  const int depth = *static_cast<const int*>(left);
  int pair[] = {depth - 1, depth - 1};
  if (depth > 0) std::qsort(pair, 2, sizeof *pair, Compare);
  sink = depth;
  return 0;
}

void* Repeat(void*) {
  for (int i = 0; i < 5; ++i) {
    if (Descend(20'000, [] { sched_yield(); }) != 20'000) std::abort();
  }
  return nullptr;
}

#ifdef FORKS
pid_t child;

void Fork() {
  const int depth = Descend(kDepth, [] { child = fork(); });
  if (child == 0) _exit(depth == kDepth ? 7 : 1);
  int status = 0;
  waitpid(child, &status, 0);
  std::printf("fork %d %d\n", depth, WEXITSTATUS(status));
}
#endif

void CatchOverflow() {
  static char other[65536];
  const stack_t stack = {other, 0, sizeof other};
  sigaltstack(&stack, nullptr);
  struct sigaction action = {};
  action.sa_handler = [](int) { siglongjmp(back, 1); };
  action.sa_flags = SA_ONSTACK;
  sigaction(SIGSEGV, &action, nullptr);
  if (sigsetjmp(back, 1) == 0) Descend(-1, [] {});
  std::puts("SIGSEGV");
}

void Throw() {
  try {
    Descend(kDepth, [] { throw 5; });
  } catch (int value) {
    std::printf("exception %d\n", value);
  }
}

}  // namespace

int main() {
  std::setvbuf(stdout, nullptr, _IONBF, 0);
  std::printf("sleep %d\n", Descend(4 * kDepth, [] { usleep(1000); }));
  Throw();
  const int levels = 2000;
  Compare(&levels, nullptr);
  std::printf("qsort %d\n", sink);
  CatchOverflow();
  pthread_t threads[3];
  for (pthread_t& thread : threads) pthread_create(&thread, nullptr, Repeat, nullptr);
  Repeat(nullptr);
  for (pthread_t thread : threads) pthread_join(thread, nullptr);
  std::puts("threads");
#ifdef FORKS
  Fork();
#endif
}
