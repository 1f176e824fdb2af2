// Captures and resumes the stack in the places where programs call fork, without any process.
// Prints what fails. With the argument "trap", it traps in a resumed stack; with a number, that is
// the seed of the random captures.
#include <errno.h>
#include <pthread.h>
#include <regex.h>
#include <search.h>
#include <setjmp.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

extern "C" {
#include "../../libc/process/continuation.h"
void* __real_malloc(size_t size);
// In continuations_operands.S.
int below_blocks(int value);
int block_parameter(int value);
}

#define NOINLINE __attribute__((noinline))
#define CHECK(condition) ((condition) ? 0 : printf("line %d: %s\n", __LINE__, #condition))

namespace {

volatile int one = 1;
long captures = 0;

// Rewinds from a copy of the frames, and destroys the original.
long Move(Continuation* continuation, void* result) {
  static char copy[1 << 20];
  continuation->frames = memcpy(copy, continuation->frames, continuation->size);
  memset(static_cast<char*>(continuation->stack_pointer) - continuation->size, 0xa5,
         continuation->size);
  ++captures;
  return reinterpret_cast<long>(result);
}

NOINLINE int Capture(long result = 1) {
  // NOLINTNEXTLINE(performance-no-int-to-ptr)
  return static_cast<int>(__with_continuation(Move, reinterpret_cast<void*>(result)));
}

NOINLINE int Recurse(int depth) {
  if (depth == 0) return Capture();
  const int kept = depth * one;
  const int below = Recurse(depth - 1);
  return below < 0 ? below : (below ^ kept) % 1000 + 1;
}

using Vector = int __attribute__((vector_size(16)));
struct Pair {
  int64_t integer;
  double real;
};

NOINLINE float Real() { return static_cast<float>(Capture(3)) / 2; }
NOINLINE Vector Lanes(Vector lanes) { return lanes * Capture(2); }
NOINLINE Pair Both(int64_t integer, double real) { return {integer + Capture(), real * Real()}; }
int Twice(int value) { return value * Capture(2); }
void Nothing() { Capture(); }

void Values() {
  const int64_t large = int64_t{one} << 40;
  const double real = one / 4.0;
  const float small = static_cast<float>(one) / 8;
  const Vector lanes = {one, one + 1, one + 2, one + 3};
  const Vector sum = lanes + Lanes(lanes);
  const Pair pair = Both(large, real);
  CHECK(sum[0] == 3 && sum[3] == 12 && lanes[2] == 3);
  CHECK(pair.integer == large + 1 && pair.real == real * 1.5 && small + Real() == 1.625F);
  CHECK(one + Capture(2) * (Capture(3) - Twice(Capture(4))) == -9);
  CHECK(below_blocks(9) == 1124 && below_blocks(0) == 1027);

  int* const sized = static_cast<int*>(__builtin_alloca(one * sizeof(int)));
  *sized = Capture(7);
  int (*volatile pointer)(int) = Twice;
  CHECK(pointer(*sized) == 14);
  void* volatile untyped = reinterpret_cast<void*>(Nothing);
  const long before = captures;
  reinterpret_cast<int (*)(int, int)>(untyped)(1, 2);
  CHECK(captures == before + 1);
}

NOINLINE int Odd(int count);
NOINLINE int Even(int count) {
  if (count == 0) return Capture(5);
  [[clang::musttail]] return Odd(count - 1);
}
NOINLINE int Odd(int count) {
  int (*volatile next)(int) = Even;
  if (count % 100'000 == 1) Capture();
  [[clang::musttail]] return next(count - 1);
}

void Loops() {
  int total = 0;
  const int step = one * 3;
  for (int i = 0; i < 5 * one; ++i) {
    const int square = i * i;
    for (int j = 0; j < i; ++j) {
      switch ((i + j) % 4) {
        case 0:
          total += Capture(j) + square;
          [[fallthrough]];
        case 1:
          total += step;
          continue;
        case 2:
          total += static_cast<int>(Real() * 2);
          break;
        default:
          Nothing();
      }
      total += j;
    }
  }
  CHECK(total == 53);
  CHECK(Even(1'000'000) == 5);
}

NOINLINE void Jump(jmp_buf to) { longjmp(to, Capture(4)); }
NOINLINE void Throw(int value) { throw Capture(value); }

struct Guard {
  int& log;
  ~Guard() { log = log * 10 + Capture(2); }
};

NOINLINE void ThrowThroughGuard(int& log) {
  const Guard guard{log};
  Throw(3);
}

NOINLINE void JumpThroughGuard(jmp_buf to, int& log) {
  const Guard guard{log};
  Jump(to);
}

NOINLINE void Jumps() {
  jmp_buf point;
  const int kept = one * 11;
  volatile int rounds = 0;
  const int value = setjmp(point);
  CHECK(Capture() == 1 && kept == 11 && value == (rounds == 0 ? 0 : 4));
  rounds = rounds + 1;
  if (rounds == 1) Jump(point);
  static int log;
  if (rounds == 2) JumpThroughGuard(point, log);
  CHECK(rounds == 3);
}

void Exceptions() {
  int log = 0;
  // Only the handlers use it.
  const int kept = one * 7;
  try {
    try {
      ThrowThroughGuard(log);
    } catch (int value) {
      log = log * 10 + Capture(value);
      throw;
    }
  } catch (...) {
    log = log * 10 + Capture(kept);
  }
  CHECK(log == 237);
}

volatile long in_handler;
void Handle(int /*signal*/) { in_handler = Capture(6); }

void Signals() {
  static char stack[16384];
  const stack_t alternate = {.ss_sp = stack, .ss_flags = 0, .ss_size = sizeof stack};
  sigaltstack(&alternate, nullptr);
  for (const int flags : (int[]){0, SA_ONSTACK}) {
    struct sigaction action = {};
    action.sa_handler = Handle;
    action.sa_flags = flags;
    sigaction(SIGALRM, &action, nullptr);
    in_handler = 0;
    raise(SIGALRM);
    CHECK(in_handler == 6);
  }
  // A preemption point is a barrier.
  for (int round = 0; round < 2; ++round) {
    in_handler = 0;
    ualarm(1000, 0);
    while (in_handler == 0) {
    }
    CHECK(in_handler == -EAGAIN || in_handler == 6);
  }
}

// The stack as it was at a capture.
struct {
  Continuation continuation;
  char frames[4096];
  char stack[4096];
  char* top;
  int results[4];
  int count;
} snapshot;

long TakeSnapshot(Continuation* continuation, void* /*unused*/) {
  snapshot.continuation = *continuation;
  snapshot.continuation.frames = memcpy(snapshot.frames, continuation->frames, continuation->size);
  char* const low = static_cast<char*>(continuation->stack_pointer);
  memcpy(snapshot.stack, low, snapshot.top - low);
  return 0;
}

void Branching(void* argument) {
  volatile int in_memory = 100;
  const int kept = *static_cast<int*>(argument) * 1000;
  in_memory = in_memory + static_cast<int>(__with_continuation(TakeSnapshot, nullptr));
  snapshot.results[snapshot.count++] = kept + in_memory + Capture(20);
}

NOINLINE void ResumeSnapshots() {
  int argument = 1;
  snapshot.top = reinterpret_cast<char*>(&argument);
  __run_forkable(Branching, &argument);
  for (argument = 2; argument <= 3; ++argument) {
    char* const low = static_cast<char*>(snapshot.continuation.stack_pointer);
    // Only what lies below this function's frame.
    for (volatile char* byte = low; byte < __builtin_frame_address(0); ++byte) {
      *byte = snapshot.stack[byte - low];
    }
    __resume_continuation(&snapshot.continuation, argument);
  }
  CHECK(snapshot.count == 3 && snapshot.results[0] == 1120 && snapshot.results[1] == 1122 &&
        snapshot.results[2] == 1123);
}

// Leaves less and less of a small stack, until the frames no longer fit.
NOINLINE int WithStackUsed(int bytes) {
  volatile char* const used = static_cast<char*>(__builtin_alloca(bytes));
  used[0] = 1;
  return Recurse(100) * used[0];
}

void* SmallStack(void* /*unused*/) {
  const int expected = Recurse(100);
  int bytes = 40'000;
  int result = 0;
  while ((result = WithStackUsed(bytes)) == expected) bytes += 16;
  CHECK(expected > 0 && bytes > 40'000 && result == -ENOMEM);
  return nullptr;
}

void Refusals() {
  CHECK(block_parameter(1) == -EAGAIN);
  CHECK(__with_continuation([](Continuation*, void*) -> long { return Recurse(3); }, nullptr) ==
        -EAGAIN);
  pthread_attr_t attributes;
  pthread_attr_init(&attributes);
  pthread_attr_setstacksize(&attributes, 65536);
  pthread_t thread;
  CHECK(pthread_create(&thread, &attributes, SmallStack, nullptr) == 0);
  pthread_join(thread, nullptr);
}

// ---- The C library's code, with captures at random calls of malloc and of callbacks ----
unsigned capture_seed;
bool captures_at_random;

void MaybeCapture() {
  if (captures_at_random && rand_r(&capture_seed) % 3 == 0 && Capture() != 1) abort();
}

int Compare(const void* left, const void* right) {
  MaybeCapture();
  return strcmp(static_cast<const char*>(left), static_cast<const char*>(right));
}

ssize_t Hash(void* hash, const char* bytes, size_t size) {
  uint64_t& value = *static_cast<uint64_t*>(hash);
  for (size_t i = 0; i < size; ++i) value = value * 1'000'003 + bytes[i];
  MaybeCapture();
  return static_cast<ssize_t>(size);
}

uint64_t Digest(unsigned seed) {
  uint64_t hash = 0;
  FILE* const out = fopencookie(&hash, "w", {nullptr, Hash, nullptr, nullptr});
  setvbuf(out, nullptr, _IONBF, 0);
  char words[200][12] = {};
  void* tree = nullptr;
  for (char* word : words) {
    for (int i = rand_r(&seed) % 10; i >= 0; --i) word[i] = "abc01"[rand_r(&seed) % 5];
    fprintf(out, "%s", *static_cast<char**>(tsearch(word, &tree, Compare)));
  }
  tdestroy(tree, [](void*) { MaybeCapture(); });
  qsort(words, 200, sizeof *words, Compare);
  for (const char* word : words) {
    char* pattern = nullptr;
    regex_t regex;
    regmatch_t groups[3] = {};
    if (asprintf(&pattern, "(%.2s|[a-c]{2,%d})+(0|1*)\\2?", word, 2 + rand_r(&seed) % 3) < 0)
      abort();
    if (regcomp(&regex, pattern, REG_EXTENDED) != 0) abort();
    const int status = regexec(&regex, words[rand_r(&seed) % 200], 3, groups, 0);
    fprintf(out, "%d %ld %90.70f %Lg %llx", status, static_cast<long>(groups[1].rm_eo),
            rand_r(&seed) / 7.0, rand_r(&seed) / 3.0L, static_cast<unsigned long long>(hash));
    regfree(&regex);
    free(pattern);
  }
  fclose(out);
  return hash;
}

void RandomCaptures(unsigned seed) {
  const uint64_t expected = Digest(seed);
  const long before = captures;
  capture_seed = seed;
  captures_at_random = true;
  const uint64_t digest = Digest(seed);
  captures_at_random = false;
  CHECK(digest == expected && captures - before > 1000);
}

// The driver writes such a function twice. The trap is in the version that is resumed.
NOINLINE unsigned Interpret(int steps, int trap_at) {
  unsigned value = one;
  for (int step = 0; step < steps; ++step) {
    switch (step * 7 % 41) {
#define CASE(n)                                                \
  case n:                                                      \
    value = value * (2 * (n) + 3) + Capture(step + (n) * (n)); \
    break;
#define CASES(n) CASE(n) CASE((n) + 1) CASE((n) + 2) CASE((n) + 3) CASE((n) + 4)
      CASES(0)
      CASES(5) CASES(10) CASES(15) CASES(20) CASES(25) CASES(30) CASES(35) default : CASE(40)
    }
    if (step == trap_at) __builtin_trap();  // the trap
  }
  return value;
}

void Interpreter() {
  unsigned expected = 1;
  for (unsigned step = 0; step < 100; ++step) {
    const unsigned code = step * 7 % 41;
    expected = expected * (2 * code + 3) + step + code * code;
  }
  CHECK(Interpret(100 * one, -one) == expected);
}

void Run(void* argument) {
  if (strcmp(static_cast<char*>(argument), "trap") == 0) {
    Nothing();
    Interpret(10, 5 * one);  // the caller
  }
  CHECK(Recurse(500) > 0);
  Values();
  Loops();
  Interpreter();
  Jumps();
  Exceptions();
  Signals();
  ResumeSnapshots();
  Refusals();
  RandomCaptures(strtoul(static_cast<char*>(argument), nullptr, 10));
}

}  // namespace

extern "C" int capture(int result) { return Capture(result); }

extern "C" void* __wrap_malloc(size_t size) {
  MaybeCapture();
  return __real_malloc(size);
}

int main(int /*count*/, char** arguments) {
  __run_forkable(Run, arguments[1]);
  puts("done");
}
