// Races in uses of the C++ library, each with its correct twin: library CASE [buggy].
#include <array>
#include <atomic>
#include <cassert>
#include <condition_variable>
#include <deque>
#include <future>
#include <iostream>
#include <map>
#include <memory>
#include <mutex>
#include <shared_mutex>
#include <stdexcept>
#include <string>
#include <thread>
#include <utility>
#include <vector>

namespace {

bool is_buggy;

template <typename Body>
void RunThrice(const Body& body) {
  std::vector<std::jthread> threads;
  threads.reserve(3);
  for (int i = 0; i < 3; ++i) threads.emplace_back(body, i);
}

std::atomic<int> constructed;

struct Registry {
  Registry() { ++constructed; }
  std::map<std::string, int> entries = {{"answer", 42}};
};

Registry& GetRegistry() {
  static std::atomic<Registry*> lazy;
  if (is_buggy) return *(lazy != nullptr ? lazy.load() : lazy = new Registry);
  static Registry registry;
  return registry;
}

void Singleton() {
  RunThrice([](int) { assert(GetRegistry().entries.at("answer") == 42); });
  assert(constructed == 1);
}

// The code of append is in libc++.a, and the string is on the main thread's stack.
void SharedString() {
  std::string text;
  std::mutex mutex;
  RunThrice([&](int) {
    std::unique_lock lock(mutex, std::defer_lock);
    if (!is_buggy) lock.lock();
    text.append("ab");
  });
  assert(text == "ababab");
}

void Cache() {
  std::map<int, int> cache;
  std::shared_mutex mutex;
  RunThrice([&](int) {
    for (int key = 0; key < 4; ++key) {
      if (const std::shared_lock lock(mutex); cache.contains(key)) continue;
      const std::unique_lock lock(mutex);
      if (is_buggy || !cache.contains(key)) ++cache[key];
    }
  });
  for (const auto& [key, computed] : cache) assert(computed == 1);
}

// A worker misses the end of the pool if it comes between the worker's check and its wait.
void Pool() {
  std::mutex mutex;
  std::condition_variable changed;
  std::deque<int> jobs;
  std::atomic<bool> is_stopping = false;
  std::vector<std::jthread> workers(3);
  for (std::jthread& worker : workers) {
    worker = std::jthread([&] {
      for (;;) {
        std::unique_lock lock(mutex);
        changed.wait(lock, [&] { return is_stopping || !jobs.empty(); });
        if (jobs.empty()) return;
        jobs.pop_front();
      }
    });
  }
  for (int job = 0; job < 30; ++job) {
    const std::lock_guard lock(mutex);
    jobs.push_back(job);
    changed.notify_one();
  }
  std::unique_lock lock(mutex, std::defer_lock);
  if (!is_buggy) lock.lock();
  is_stopping = true;
  changed.notify_all();
}

// The deadlock needs all five threads.
void Philosophers() {
  std::array<std::mutex, 5> forks;
  std::array<std::jthread, 5> diners;
  for (size_t seat = 0; seat < diners.size(); ++seat) {
    diners[seat] = std::jthread([&forks, first = seat, second = (seat + 1) % 5]() mutable {
      if (!is_buggy && first > second) std::swap(first, second);
      for (int meal = 0; meal < 3; ++meal) {
        const std::lock_guard left(forks[first]);
        const std::lock_guard right(forks[second]);
      }
    });
  }
}

// It has no bug.
void Library() {
  std::atomic<int> destroyed = 0;
  auto owner = std::shared_ptr<int>(new int(7), [&](const int* value) {
    delete value;
    ++destroyed;
  });
  const std::weak_ptr<int> observer = owner;
  std::jthread releaser([last = std::move(owner)]() mutable { last.reset(); });
  std::once_flag once;
  std::mutex first;
  std::mutex second;
  std::condition_variable arrived;
  std::atomic<int> turn = 0;
  int calls = 0;
  int count = 0;
  RunThrice([&](int index) {
    if (const std::shared_ptr<int> copy = observer.lock()) assert(*copy == 7 && destroyed == 0);
    std::call_once(once, [&] { ++calls; });
    {
      const std::scoped_lock both(index == 1 ? first : second, index == 1 ? second : first);
      ++count;
    }
    arrived.notify_all();
    std::unique_lock lock(first);
    assert(arrived.wait_for(lock, std::chrono::seconds(1), [&] { return count == 3; }));
    lock.unlock();
    for (int seen = turn; seen != index; seen = turn) turn.wait(seen);
    ++turn;
    turn.notify_all();
    try {
      std::async(std::launch::async, [&] {
        throw std::runtime_error(std::to_string(index));
      }).get();
      assert(false);
    } catch (const std::runtime_error& error) {
      assert(error.what() == std::to_string(index));
    }
    std::cout << index << ' ' << 0.5 << '\n' << std::flush;
  });
  releaser.join();
  assert(destroyed == 1 && calls == 1 && count == 3);
}

}  // namespace

int main(int argc, char** argv) {
  const std::map<std::string, void (*)()> cases = {
      {"singleton", Singleton}, {"string", SharedString},       {"cache", Cache},
      {"pool", Pool},           {"philosophers", Philosophers}, {"library", Library}};
  is_buggy = argc > 2;
  cases.at(argv[1])();
}
