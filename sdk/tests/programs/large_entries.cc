// Long loops in a large `main`, and in threads that are far from it in a large program.
#include <pthread.h>
#include <unistd.h>

#include <future>
#include <thread>
#include <utility>
#include <vector>

#define TEN(code) code code code code code code code code code code
#define GROW TEN(TEN(if (cell == 5) cell = cell * 3;))

volatile unsigned cell, steps = 2'000'000;

[[gnu::always_inline]] inline void Spin() {
  for (unsigned i = 0; i < steps; ++i) cell = cell * 3 + i;
}

template <int kNumber>
[[gnu::noinline]] void UseUpBudget() {
  while (cell == kNumber + 1) {
    GROW
  }
}

void* Posix(void* result) {
  Spin();
  return result;
}

[[gnu::noinline]] void StartThreads() {
  pthread_t thread;
  pthread_create(&thread, nullptr, Posix, nullptr);
  pthread_join(thread, nullptr);
  std::vector<std::thread> threads;
  threads.emplace_back([] { Spin(); }).join();
  std::async(std::launch::async, [] { Spin(); }).get();
}

int main(int argc, char** /*argv*/) {
  []<int... kNumbers>(std::integer_sequence<int, kNumbers...>) {
    (UseUpBudget<kNumbers>(), ...);
  }(std::make_integer_sequence<int, 10>());
  TEN(GROW GROW)
  if (argc > 1) fork();
  Spin();
  StartThreads();
}
