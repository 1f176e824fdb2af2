// A bytecode interpreter whose single call runs for millions of instructions, with state of every
// type in locals, in its frame, and in outer loops. Prints checksums.
//
// With -DSYSTEM, it also runs in several threads, forks, and waits for a signal, each in the middle
// of such a call. With -DHANDLER_AROUND, it calls setjmp.
// With the argument `silent` or `trap`, it makes only one call.
#include <pthread.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csetjmp>
#include <csignal>
#include <cstdint>
#include <cstdio>

namespace {

constexpr uint32_t kSteps = 2'000'000;
constexpr uint32_t kCodeSize = 1024;
uint8_t code[kCodeSize];

// What the interpreter does once, when it has run half of its steps.
enum class Event : uint8_t { kNone, kRecurse, kThrow, kJump, kJumpBack, kFork, kTrap };

std::jmp_buf jump_target;
volatile std::sig_atomic_t has_signal = 0;
[[maybe_unused]] pid_t child = -1;

uint64_t Interpret(uint32_t steps, uint64_t seed, Event event, bool waits = false);

[[gnu::noinline]] uint64_t Cause(Event event, uint64_t value) {
  if (event == Event::kRecurse) return Interpret(kSteps / 10, value, Event::kNone);
  if (event == Event::kThrow) throw uint64_t{value};
  if (event == Event::kJump || event == Event::kJumpBack) std::longjmp(jump_target, 1);
  if (event == Event::kTrap) __builtin_trap();
#ifdef SYSTEM
  if (event == Event::kFork) child = fork();
#endif
  return value;
}

// The cases differ, so that the compiler keeps them all.
#define CASE(n)                                                                      \
  case n:                                                                            \
    stack[(n) % 8] += narrow * (n) + ((narrow >> ((n) % 7)) ^ stack[((n) + 3) % 8]); \
    break;
#define CASES(n) CASE(n##0) CASE(n##1) CASE(n##2) CASE(n##3) CASE(n##4) CASE(n##5) CASE(n##6)

[[gnu::noinline]] uint64_t Interpret(uint32_t steps, uint64_t seed, Event event, bool waits) {
  uint32_t stack[8] = {1, 2, 3, 4, 5, 6, 7, 8};
  auto narrow = static_cast<uint32_t>(seed);
  uint64_t wide = seed;
  float single = 0;
  double real = 0;
  const uint32_t middle = steps / 2;
#ifdef HANDLER_AROUND
  // As in PostgreSQL's main loop, the handler for longjmp encloses the loops.
  volatile uint32_t progress = 0;
  if (event == Event::kJumpBack) {
    if (setjmp(jump_target) != 0) return progress;
  }
#endif
  for (uint32_t frames = 0;; ++frames) {
#ifdef HANDLER_AROUND
    progress = Cause(Event::kNone, frames) + narrow;
#endif
    uint32_t next = frames * 31 + narrow;
    try {
      for (bool returns = false; !returns;) {
        if (waits ? has_signal != 0 : --steps == 0) {
          return wide + frames + stack[narrow % 8] + static_cast<uint64_t>(single + real);
        }
        if (steps == middle) wide += Cause(event, wide);  // the call
        switch (code[next++ % kCodeSize]) {
          case 0:
            returns = narrow % 64 == 0;
            break;
          case 1:
            wide = wide * 6364136223846793005U + stack[narrow % 8];
            break;
          case 2:
            narrow = narrow * 48271 + static_cast<uint32_t>(wide >> 33);
            break;
          case 3:
            single = single / 2 + static_cast<float>(narrow % 1000);
            break;
          case 4:
            real += narrow % 1000;
            break;
          case 5:
            next += narrow;
            break;
            CASES(1)
            CASES(2)
#ifndef SMALL
            CASES(3)
            CASES(4)
#endif
          default:
            ++narrow;
        }
      }
    } catch (const uint64_t thrown) {
      wide ^= thrown >> 7;
    }
  }
}

void Print(const char* what, uint64_t checksum) {
  std::printf("%s %llx\n", what, static_cast<unsigned long long>(checksum));
  std::fflush(stdout);
}

#ifdef SYSTEM
void UseSystem() {
  uint64_t values[] = {1, 2, 3};
  pthread_t threads[3];
  for (int i = 0; i < 3; ++i) {
    const auto run = [](void* argument) -> void* {
      uint64_t& value = *static_cast<uint64_t*>(argument);
      value = Interpret(kSteps, value, Event::kNone);
      return nullptr;
    };
    pthread_create(&threads[i], nullptr, run, &values[i]);
  }
  for (int i = 0; i < 3; ++i) {
    pthread_join(threads[i], nullptr);
    Print("thread", values[i]);
  }

  const uint64_t checksum = Interpret(kSteps, 4, Event::kFork);
  if (child != 0) waitpid(child, nullptr, 0);
  Print(child == 0 ? "child" : "parent", checksum);
  if (child == 0) _exit(0);

  std::signal(SIGALRM, [](int) { has_signal = 1; });
  const itimerval timer = {{0, 0}, {0, 20'000}};
  setitimer(ITIMER_REAL, &timer, nullptr);
  Print("signal", Interpret(kSteps, 5, Event::kNone, true) != 0);
}
#endif

}  // namespace

int main(int argc, char** argv) {
  for (uint32_t i = 0; i < kCodeSize; ++i) code[i] = static_cast<uint8_t>((i * i / 7 + i) % 48);
  if (argc > 1) return Interpret(kSteps, 0, argv[1][0] == 't' ? Event::kTrap : Event::kNone) == 0;
  Print("plain", Interpret(kSteps, 1, Event::kNone));
  Print("recursion", Interpret(kSteps, 2, Event::kRecurse));
  Print("exception", Interpret(kSteps, 3, Event::kThrow));
  if (setjmp(jump_target) == 0) Interpret(kSteps, 1, Event::kJump);
  Print("after longjmp", Interpret(kSteps, 1, Event::kNone));
#ifdef HANDLER_AROUND
  Print("longjmp back", Interpret(kSteps, 6, Event::kJumpBack));
#endif
#ifdef SYSTEM
  UseSystem();
#endif
}
