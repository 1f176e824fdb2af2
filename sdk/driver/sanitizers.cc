#include "sanitizers.h"

#include <algorithm>
#include <set>

#include "ir_text.h"
#include "system.h"

namespace backtab {
namespace {

std::string_view RemedyForSanitizer(std::string_view name) {
  constexpr std::string_view kUnsupported[] = {
      "dataflow",        "function",          "fuzzer",   "fuzzer-no-link",
      "hwaddress",       "kernel-address",    "memory",   "numerical",
      "pointer-compare", "pointer-subtract",  "realtime", "safe-stack",
      "scudo",           "shadow-call-stack", "type",     "vptr"};
  if (name == "thread") return "link with -fsimulation, and search for races with backtab sim";
  if (name == "leak") return "use -fsanitize=address, and run with ASAN_OPTIONS=detect_leaks=1";
  return std::ranges::count(kUnsupported, name) > 0 ? "use -fsanitize=address,undefined" : "";
}

}  // namespace

Sanitizers FindSanitizers(const std::vector<std::string>& arguments) {
  std::set<std::string_view> names;
  for (std::string_view list : arguments) {
    const std::string_view option = TakeUntil(list, '=');
    while (option == "-fsanitize" && !list.empty()) names.insert(TakeUntil(list, ','));
    while (option == "-fno-sanitize" && !list.empty()) {
      const std::string_view name = TakeUntil(list, ',');
      if (name == "all") names.clear();
      names.erase(name);
    }
  }
  Sanitizers result;
  result.address = names.erase("address") > 0;
  result.others = !names.empty();
  for (const std::string_view name : names) {
    const std::string remedy(RemedyForSanitizer(name));
    if (!remedy.empty())
      result.refusal = "-fsanitize=" + std::string(name) + " is not supported; " + remedy;
  }
  return result;
}

bool ProvideSanitizers(const Sanitizers& sanitizers, const Configuration& configuration) {
  if (!sanitizers.address && !sanitizers.others) return true;
  // It is the last to be installed.
  if (IsFile(configuration.runtime + "/compiler-rt/libubsan.a")) return true;
  const auto parent = [](const std::string& path) { return path.substr(0, path.rfind('/')); };
  const std::string setup = parent(parent(configuration.componentize)) + "/setup.sh";
  return !IsFile(setup) || Run({"env", "BACKTAB_TOOLCHAIN=" + parent(configuration.runtime), "bash",
                                setup, "sanitizers"}) == 0;
}

std::string WithoutRedzonesInSections(std::string_view module) {
  std::string result;
  while (!module.empty()) {
    const std::string_view line = TakeTextLine(module);
    const std::size_t section = line.starts_with('@') ? line.rfind(", section \"") : line.npos;
    result += line.substr(0, section);
    // The text may also be the end of a string.
    if (section != line.npos && std::ranges::count(line.substr(0, section), '"') % 2 == 0 &&
        !line.starts_with("@llvm.")) {
      result += ", no_sanitize_address";
    }
    result.append(line.substr(std::min(section, line.size()))).append("\n");
  }
  return result;
}

// clang keeps the names of values for AddressSanitizer.
std::string WithUncheckedVariableArguments(std::string_view module) {
  constexpr std::string_view kLoad = " = load ";
  std::string result;
  while (!module.empty()) {
    std::string line(TakeTextLine(module));
    const std::size_t load = line.starts_with("  %") ? line.find(kLoad) : line.npos;
    if (line.find(", ptr %argp.cur", load) != line.npos) {
      // The optimizer would drop the exemption when it merges or moves the load.
      if (line.find(" load volatile ") == line.npos) line.insert(load + kLoad.size(), "volatile ");
      line += ", !nosanitize !{}";
    }
    result.append(line).append("\n");
  }
  return result;
}

// The end of a frame stores a mark in it, and then tests whether it is on the fake stack.
std::string WithFramesKeptForHandlers(std::string_view module) {
  constexpr std::string_view kMark = "  store i32 1172321806,";
  constexpr std::string_view kTest = " = icmp ne ";
  const auto stays_in_function = [](std::string_view rest) {
    std::string_view line;
    while (!rest.empty() && !line.starts_with("  ret ") && !line.starts_with("  cleanupret "))
      line = TakeTextLine(rest);
    return line.find(" unwind label ") != std::string_view::npos;
  };
  std::string result;
  while (!module.empty()) {
    std::string line(TakeTextLine(module));
    if (line.starts_with(kMark) && module.find(kTest) < module.find('\n') &&
        stays_in_function(module)) {
      line = TakeTextLine(module);
      // No number is below zero.
      line.replace(line.find(kTest), kTest.size(), " = icmp ult ");
    }
    result.append(line).append("\n");
  }
  return result;
}

}  // namespace backtab
