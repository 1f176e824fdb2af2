// Members of the collections that several growth benchmarks set up: files, threads and processes.

#ifndef BACKTAB_BENCH_GROWTH_MEMBERS_H_
#define BACKTAB_BENCH_GROWTH_MEMBERS_H_

#include <fcntl.h>
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include <filesystem>
#include <string>
#include <vector>

#include "works.h"

namespace bench {

// A new, empty working directory, which is removed with its contents.
class Scratch {
 public:
  explicit Scratch(const char* parent = ".")
      : path_(std::filesystem::absolute(parent) / ("growth-" + std::to_string(getpid()))) {
    MUST(mkdir(path_.c_str(), 0755) == 0 && chdir(path_.c_str()) == 0);
  }
  ~Scratch() { std::filesystem::remove_all(path_); }

 private:
  const std::filesystem::path path_;
};

inline std::string NameOf(uint64_t number) { return std::to_string(number); }

inline int OpenFile(const std::string& name) {
  const int file = open(name.c_str(), O_RDWR | O_CREAT, 0644);
  MUST(file >= 0);
  return file;
}

// Creates the files from NameOf(0) on, and leaves none open.
inline void CreateFiles(int count) {
  for (int i = 0; i < count; i++) close(OpenFile(NameOf(i)));
}

// Counts events that one thread waits for.
class Semaphore {
 public:
  Semaphore() { sem_init(&semaphore_, 0, 0); }
  void Post() { sem_post(&semaphore_); }
  void Wait() {
    while (sem_wait(&semaphore_) != 0) continue;
  }

 private:
  sem_t semaphore_;
};

// Starts threads that call `body` with their numbers, and gives them time to block.
template <typename Body>
std::vector<pthread_t> StartBlockedThreads(int count, Body body) {
  struct Start {
    Body body;
    int number;
  };
  static Semaphore started;
  const auto run = [](void* argument) -> void* {
    started.Post();
    Start& start = *static_cast<Start*>(argument);
    start.body(start.number);
    return nullptr;
  };
  pthread_attr_t attributes;
  pthread_attr_init(&attributes);
  pthread_attr_setstacksize(&attributes, 128 << 10);
  std::vector<pthread_t> threads(count);
  for (int i = 0; i < count; i++) {
    MUST(pthread_create(&threads[i], &attributes, run, new Start{body, i}) == 0);
    started.Wait();
  }
  usleep(20'000);
  return threads;
}

[[noreturn]] inline void Idle(int /*number*/ = 0) {
  for (;;) pause();
}

// Child processes that call `body` with their numbers. They are killed and reaped with this object.
class Children {
 public:
  template <typename Body>
  Children(int count, Body body) {
    for (int i = 0; i < count; i++) {
      const pid_t child = fork();
      MUST(child >= 0);
      if (child == 0) {
        body(i);
        _exit(0);
      }
      ids_.push_back(child);
    }
    usleep(20'000);
  }

  ~Children() {
    for (const pid_t child : ids_) kill(child, SIGKILL);
    for (const pid_t child : ids_) waitpid(child, nullptr, 0);
  }

  pid_t last() const { return ids_.back(); }

 private:
  std::vector<pid_t> ids_;
};

}  // namespace bench

#endif  // BACKTAB_BENCH_GROWTH_MEMBERS_H_
