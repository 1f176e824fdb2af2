// Threads that block in a call, for tests that count how many of them an event wakes.

#ifndef BACKTAB_KERNEL_TESTING_CROWD_H_
#define BACKTAB_KERNEL_TESTING_CROWD_H_

#include <deque>
#include <functional>
#include <vector>

#include "testing/calls.h"

namespace kernel {

class Crowd {
 public:
  // `body` gets the number of its thread. The threads block in the order of their numbers.
  Crowd(int size, const std::function<void(int)>& body) : tasks_(size) {
    for (int i = 0; i < size; ++i) {
      threads_.emplace_back([=, this] {
        tasks_[i] = current_task;
        body(i);
      });
    }
  }

  Task& task(int number) { return *tasks_[number]; }
  bool ended(int number) const { return threads_[number].ended(); }

  // The numbers of the threads that have been woken, and have not run since.
  std::vector<int> Woken() const {
    std::vector<int> numbers;
    for (int i = 0; i < static_cast<int>(tasks_.size()); ++i) {
      if (!ended(i) && !tasks_[i]->blocked) numbers.push_back(i);
    }
    return numbers;
  }

 private:
  std::vector<Task*> tasks_;
  std::deque<TestThread> threads_;
};

}  // namespace kernel

#endif  // BACKTAB_KERNEL_TESTING_CROWD_H_
