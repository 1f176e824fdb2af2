// Four threads share the work of counting primes. They take turns on one core.

#include <atomic>
#include <iostream>
#include <mutex>
#include <thread>
#include <vector>

constexpr int kLimit = 1'000'000;
constexpr int kBatch = 100'000;

bool IsPrime(int number) {
  for (int divisor = 2; divisor * divisor <= number; ++divisor) {
    if (number % divisor == 0) return false;
  }
  return number >= 2;
}

int main() {
  std::atomic<int> next = 0;
  std::mutex mutex;
  int total = 0;

  const auto work = [&](int id) {
    for (int first = 0; (first = next.fetch_add(kBatch)) < kLimit;) {
      int count = 0;
      for (int number = first; number < first + kBatch; ++number) {
        count += IsPrime(number) ? 1 : 0;
      }
      const std::scoped_lock lock(mutex);
      total += count;
      std::cout << "Thread " << id << " found " << count << " from " << first
                << " on.\n";
    }
  };
  std::vector<std::thread> threads;
  for (int id = 1; id <= 4; ++id) threads.emplace_back(work, id);
  for (std::thread& thread : threads) thread.join();
  std::cout << "There are " << total << " primes below " << kLimit << ".\n";
}
