// Three box offices sell the seats of one concert. Press Run: it works, and
// each access has a lock. Then press "Find bugs". The simulator tries other
// orders of the threads, and oversells.
#include <backtab/assert.h>

#include <iostream>
#include <mutex>
#include <thread>
#include <vector>

class Concert {
 public:
  int SeatsLeft() {
    const std::lock_guard lock(mutex_);
    return seats_;
  }

  void Book() {
    const std::lock_guard lock(mutex_);
    --seats_;
  }

 private:
  std::mutex mutex_;
  int seats_ = 10;
};

void Sell(Concert& concert) {
  // To fix the bug, check and book under one lock.
  while (concert.SeatsLeft() > 0) {
    concert.Book();
  }
}

int main() {
  Concert concert;
  std::vector<std::thread> offices(3);
  for (std::thread& office : offices)
    office = std::thread(Sell, std::ref(concert));
  for (std::thread& office : offices) office.join();
  std::cout << "Seats left: " << concert.SeatsLeft() << '\n' << std::flush;
  BACKTAB_ALWAYS(concert.SeatsLeft() == 0, "no seat is sold twice");
}
