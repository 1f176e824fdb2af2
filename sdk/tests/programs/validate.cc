// Reads modules, each behind its size and a space, and prints a line for each: its first fault.
#include <iostream>
#include <string>

#include "../../rewrite/module_check.h"

int main() {
  std::ios::sync_with_stdio(false);
  std::cin.tie(nullptr);
  for (std::streamsize size = 0; std::cin >> size;) {
    std::string module(static_cast<std::size_t>(size), 0);
    std::cin.ignore().read(module.data(), size);
    const auto faults = backtab::CheckModule(module);
    std::cout << (faults.empty() ? "" : faults[0].reason) << '\n';
  }
}
