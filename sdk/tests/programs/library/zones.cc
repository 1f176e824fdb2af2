// Time zones, leap seconds and synchronized streams, through <bits/stdc++.h>.
#include <bits/stdc++.h>

using namespace std::chrono;

int main() {
  std::osyncstream out(std::cout);
  out << current_zone()->name() << '\n';
  for (const year when : {1975y, 2024y, 2100y}) {
    out << zoned_time("Europe/Berlin", sys_days(when / July / 1)) << '\n';
  }
  try {
    out << zoned_time("US/Eastern", local_days(2024y / March / 10) + 150min);
  } catch (const nonexistent_local_time&) {
    out << "skipped\n";
  }
  try {
    out << locate_zone("Europe/Atlantis")->name();
  } catch (const std::runtime_error&) {
    out << "unknown\n";
  }
  const sys_seconds new_year = sys_days(2017y / January / 1);
  out << clock_cast<utc_clock>(new_year) - 1s << '\n';
  const auto atomic_time = clock_cast<tai_clock>(clock_cast<file_clock>(new_year));
  out << atomic_time << '\n' << (clock_cast<system_clock>(atomic_time) == new_year) << '\n';
  out << std::flush_emit << "second\n" << std::flush;
  std::thread([] { std::osyncstream(std::cout) << "first\n"; }).join();
  out << std::emit_on_flush << std::flush << std::noemit_on_flush << "fourth\n" << std::flush;
  std::cout << "third\n";
}
