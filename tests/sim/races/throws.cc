// Lets an exception travel in the way that its argument names.
#include <exception>
#include <iostream>
#include <stdexcept>
#include <string_view>
#include <thread>

namespace {

void Origin() { throw std::runtime_error("out of stock"); }

// Throws and catches another exception while the stack unwinds.
struct Distraction {
  ~Distraction() {
    try {
      throw std::logic_error("harmless");
    } catch (const std::logic_error& error) {
      std::cout << error.what();
    }
  }
};

void Rethrow() {
  const Distraction distraction;
  try {
    Origin();
  } catch (...) {
    throw;
  }
}

void Promise(void (*function)()) noexcept { function(); }

}  // namespace

int main(int /*argc*/, char** argv) {
  const std::string_view how = argv[1];
  std::ios::sync_with_stdio(false);
  std::cout << "flushed\n" << "pending " << 7 << '\n';
  if (how == "thread") std::thread(Origin).join();
  if (how == "rethrow") Rethrow();
  if (how == "noexcept") Promise(Origin);
  std::exception_ptr stored;
  try {
    Origin();
  } catch (...) {
    stored = std::current_exception();
  }
  if (how == "stored") std::rethrow_exception(stored);
  return 1;
}
