// Where libc++'s result is usable too, only -fglibc-behavior selects that of libstdc++.
#include <bitset>
#include <filesystem>
#include <fstream>
#include <iomanip>
#include <iostream>
#include <sstream>

namespace {

template <class Value>
void Read(const char* text, Value value) {
  std::istringstream stream(text);
  stream >> value;
  std::cout << value << ' ' << stream.fail() << ' ' << stream.rdbuf()->in_avail() << '\n';
}

void ReadTime(const char* format, const char* text) {
  std::tm time{};
  std::istringstream stream(text);
  stream >> std::get_time(&time, format);
  std::cout << stream.fail() << std::put_time(&time, " %T\n");
}

void PrintError(void (*action)()) {
  try {
    action();
  } catch (const std::exception& error) {
    std::cout << error.what() << '\n';
  }
}

const char* volatile null_string = nullptr;

}  // namespace

int main() {
  for (const char* text : {"0x480", "0x1p3", "1e400", "-1e400"}) Read(text, 0.0);
  Read("1e40", 0.0F);
  Read("x", std::bitset<3>(5));
  ReadTime("%I:%M", "12:30");
  ReadTime("%H %p", "3 PM");
  ReadTime("%T", "10:11");

  std::ostringstream stream;
  stream << std::showpos << true << static_cast<void*>(nullptr) << null_string << "more";
  std::cout << stream.str() << ' ' << stream.bad() << '\n';

  PrintError([] { std::cout << std::string(null_string); });
  PrintError([] { std::stoi("x"); });
  PrintError([] { std::stod("1e999"); });
  PrintError([] { std::ifstream("missing").exceptions(std::ios::failbit); });
  std::cout << std::locale("").name() << std::locale("POSIX").name() << '\n';
  std::cout << std::filesystem::weakly_canonical("missing/file") << '\n';
}
