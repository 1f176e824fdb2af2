#include "short_names.h"

#include <cstddef>
#include <cstdint>

#include "module_reader.h"
#include "module_writer.h"

namespace backtab {
namespace {

struct Abbreviation {
  std::string_view from;
  std::string_view to;
};

// In the order in which they are applied.
constexpr Abbreviation kAbbreviations[] = {
    {"std::__1::", "std::"},
    {"std::__fs::", "std::"},
    {", std::char_traits<char>, std::allocator<char>>", ">"},
    {", std::char_traits<wchar_t>, std::allocator<wchar_t>>", ">"},
    {", std::char_traits<char>>", ">"},
    {", std::char_traits<wchar_t>>", ">"},
    {"std::basic_string<char>", "std::string"},
    {"std::basic_string<wchar_t>", "std::wstring"},
    {"std::basic_string_view<char>", "std::string_view"},
    {"(anonymous namespace)::itanium_demangle::", "demangle::"},
};

class NameShortener : ModuleReader {
 public:
  explicit NameShortener(std::string_view module) : ModuleReader(module) {}

  std::optional<std::string> Run() {
    if (!ReadModule() || result_.empty()) return std::nullopt;
    return std::move(result_);
  }

 private:
  void ReadSection(const Section& section) override {
    if (section.id != kCustom || Text() != "name") return;
    std::string contents(module_.substr(section.begin, position_ - section.begin));
    while (understood_ && position_ < section.end) {
      const std::uint8_t id = Byte();
      AppendBytes(contents, {id});
      AppendText(contents, id == kFunctionNames ? FunctionNames() : std::string(Text()));
    }
    result_ = module_.substr(0, section.start + 1);
    AppendText(result_, contents);
    result_ += module_.substr(section.end);
  }

  std::string FunctionNames() {
    Number();  // the size
    std::string names;
    std::uint64_t count = Number();
    AppendNumber(names, count);
    for (; understood_ && count > 0; --count) {
      AppendNumber(names, Number());
      AppendText(names, ShortName(Text()));
    }
    return names;
  }

  std::string result_;
};

}  // namespace

std::string ShortName(std::string_view name) {
  std::string result(name);
  for (const auto& [from, to] : kAbbreviations) {
    for (std::size_t at = 0; (at = result.find(from, at)) != std::string::npos; at += to.size()) {
      result.replace(at, from.size(), to);
    }
  }
  // libc++ tags its inline functions with its options and version, as in [abi:ne200100].
  constexpr std::string_view kTag = "[abi:";
  constexpr std::size_t kVersionDigits = 6;
  for (std::size_t at = 0; (at = result.find(kTag, at)) != std::string::npos;) {
    const std::size_t end = result.find(']', at);
    if (end == std::string::npos) break;
    if (result.find_last_not_of("0123456789", end - 1) + kVersionDigits == end - 1) {
      result.erase(at, end + 1 - at);
    } else {
      at = end;
    }
  }
  return result;
}

std::optional<std::string> WithShortNames(std::string_view module) {
  return NameShortener(module).Run();
}

}  // namespace backtab
