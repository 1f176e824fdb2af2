// Numbers, dates and regular expressions are parsed as with libstdc++.
#include <cstdio>
#include <ctime>
#include <iomanip>
#include <iostream>
#include <random>
#include <regex>
#include <sstream>

namespace {

template <class Number, class Char = char>
void Read(const std::string& text, std::ios::fmtflags base = std::ios::dec) {
  std::basic_istringstream<Char> stream({text.begin(), text.end()});
  stream.flags(base);
  Number number{};
  stream >> number;
  std::cout << text << ": " << number << ' ' << stream.fail() << stream.eof() << " [";
  stream.clear();
  for (Char c; stream.get(c);) std::cout << static_cast<char>(c);
  std::cout << "]\n";
}

void ReadNumbers() {
  for (const char* text : {"2.5d",  "512B", "8px",   "3f",   "640x480", "0xyz",   "0x",     "-0x.",
                           "0x1pt", "00x1", "1e5e3", "1e5f", "1.5.2",   "1e",     "1e+x",   ".e5",
                           "abc",   "inf",  "nan",   "2in",  "1e-40",   "1e-310", "1e-5000"}) {
    Read<float>(text);
    Read<double>(text);
    Read<long double, wchar_t>(text);
  }
  // The first flag leaves the base to the prefix.
  for (const auto base : {std::ios::skipws, std::ios::hex, std::ios::oct}) {
    for (const char* text : {"12abc", "08", "-019", "0x", "0x1fx", "10x5", "00x1", "abc"}) {
      Read<int>(text, base);
      Read<unsigned, wchar_t>(text, base);
    }
  }
  for (const char* text : {"0", "0x10g", "(nil)"}) Read<void*>(text);
  Read<bool>("2");
  std::cout << std::boolalpha << std::setw(6) << true << '|' << std::left << std::setw(6) << false
            << "|\n"
            << std::noboolalpha;
}

void ReadTime(const char* format, const char* text) {
  std::tm time{};
  std::istringstream stream(text);
  stream >> std::get_time(&time, format);
  printf("%s: %d %d-%d-%d %d:%d:%d %d %d\n", text, stream.fail(), time.tm_year, time.tm_mon,
         time.tm_mday, time.tm_hour, time.tm_min, time.tm_sec, time.tm_wday, time.tm_yday);
}

void ReadTimes() {
  for (const char* text : {"2024-3-5", "1900-03-01", "2000-12-31", "1600-02-29", "2100-08-01"}) {
    ReadTime("%Y-%m-%d", text);
  }
  ReadTime("%a %D", "Mon 03/05/24");
  ReadTime("%a, %d %b %Y %T %Z", "Tue, 05 Mar 2024 10:11:12 GMT");
  for (const char* text : {"AKST", "CET", "XYZ", "GMT+1"}) ReadTime("%Z", text);
  for (const char* text : {"2024 1", "2024 060", "2023 060", "2024 366"}) ReadTime("%Y %j", text);
  for (const char* text : {"PM 3", "AM 12", "pm 12"}) ReadTime("%p %I", text);
  ReadTime("%I:%M %p", "12:30 AM");
  ReadTime("%r", "01:02:03 PM");
  ReadTime("%Y/%m/%e", "2024/03/ 5");
  ReadTime("%C%y", "1924");
  ReadTime("%Y %U %w", "2024 09 2");
  ReadTime("%Y %W %a", "2024 10 Sun");
  ReadTime("%OH:%OM", "05:06");
}

void Search(const char* pattern, const char* text,
            std::regex::flag_type syntax = std::regex::ECMAScript) {
  try {
    std::cout << std::regex_replace(text, std::regex(pattern, syntax), "<$&>") << '\n';
  } catch (const std::regex_error&) {
    std::cout << pattern << " is invalid\n";
  }
}

}  // namespace

int main() {
  ReadNumbers();
  ReadTimes();
  Search(R"(\{\w+}|\[a])", "{key} [a]");
  Search(R"(\e\h)", "eh");
  Search("a++b", "caab");
  Search(R"(\b)", "a b");
  Search("(a+)+b", "aaaaaaaaaaaaaaaa");
  Search("x(a|)y", "xy xay", std::regex::extended);
  Search("*a", "a", std::regex::extended);
  for (const char* token : {"default", "/dev/random"}) std::random_device{token}();
}
