// Precedes libc++'s tzdb.cpp, and gives it a database for disks without /usr/share/zoneinfo.
#pragma once

#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <string_view>

// build-libcxx.sh makes these of tzdata.zi and leap-seconds.list.
extern "C" const char __built_in_zones[], __built_in_leap_seconds[];

namespace __time_zones {

// Stands for std::ifstream. The disk's file takes precedence, as in the C library.
class File : public std::stringstream {
 public:
  explicit File(const std::filesystem::path& path) {
    if (const std::ifstream file{path}) {
      *this << file.rdbuf();
    } else if (path.filename() == "tzdata.zi") {
      str(__built_in_zones);
    } else if (path.filename() == "leap-seconds.list") {
      str(__built_in_leap_seconds);
    }
  }
};

// Stands for getenv("TZ"), and accepts the C library's spellings of a name.
inline const char* NameInEnvironment() {
  const char* name = std::getenv("TZ");
  for (const std::string_view prefix : {":", "/usr/share/zoneinfo/"}) {
    if (name != nullptr && std::string_view(name).starts_with(prefix)) name += prefix.size();
  }
  return name;
}

}  // namespace __time_zones
