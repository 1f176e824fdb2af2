#include "coverage.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <deque>
#include <map>
#include <set>
#include <vector>

#include "ir_text.h"

namespace backtab {
namespace {

constexpr std::string_view kSetFlag = "@llvm.instrprof.cover(";

using Counters = std::set<std::uint64_t>;

// "ptr NAME", "i64 HASH", "i32 COUNT" and "i32 INDEX", or nothing unless the line sets a flag.
std::vector<std::string_view> FlagOperands(std::string_view line) {
  const std::size_t at = line.find(kSetFlag);
  if (at == std::string_view::npos || !line.starts_with("  call ")) return {};
  return SplitOperands(line.substr(at + kSetFlag.size()));
}

std::uint64_t FlagIndex(const std::vector<std::string_view>& operands) {
  return std::strtoull(std::string(operands[3].substr(4)).c_str(), nullptr, 10);
}

// The counters that the code of each function uses, by its hash, in the order of their mappings.
std::map<std::string_view, std::deque<Counters>> UsedCounters(std::string_view module) {
  std::vector<std::string_view> names;
  std::map<std::string_view, std::pair<std::string_view, Counters>> by_name;
  while (!module.empty()) {
    const std::string_view line = TakeTextLine(module);
    if (line.starts_with('@')) names.push_back(line.substr(0, line.find(" = ")));
    const std::vector<std::string_view> operands = FlagOperands(line);
    if (operands.empty()) continue;
    auto& [hash, counters] = by_name[operands[0].substr(4)];
    hash = operands[1];
    counters.insert(FlagIndex(operands));
  }
  std::map<std::string_view, std::deque<Counters>> by_hash;
  for (const std::string_view name : names) {
    const auto found = by_name.find(name);
    if (found != by_name.end()) by_hash[found->second.first].push_back(found->second.second);
  }
  return by_hash;
}

std::string BytesOfIrString(std::string_view text) {
  std::string bytes;
  for (std::size_t i = 0; i < text.size(); ++i) {
    // NOLINTNEXTLINE(bugprone-inc-dec-in-conditions): `||` orders its operands.
    if (text[i] != '\\' || text[++i] == '\\') {
      bytes += text[i];
    } else {
      bytes +=
          static_cast<char>(std::strtol(std::string(text.substr(i++, 2)).c_str(), nullptr, 16));
    }
  }
  return bytes;
}

// clang omits the flags in and after an `if` with a constant condition, so that code would seem
// never to run. This marks such regions as skipped, in LLVM's "Code Coverage Mapping Format".
void SkipUncountedRegions(std::string& mapping, const Counters& used) {
  constexpr std::uint64_t kCounterTag = 1;
  constexpr std::uint64_t kSkippedRegion = 2 << 3;
  constexpr std::uint64_t kBranchRegion = 4 << 3;
  constexpr std::uint64_t kGapBit = 1U << 31;
  std::size_t begin = 0;
  std::size_t end = 0;
  const auto read = [&] {
    std::uint64_t value = 0;
    for (begin = end; end < mapping.size();) {
      value |= static_cast<std::uint64_t>(mapping[end] & 0x7f) << 7 * (end - begin);
      if ((mapping[end++] & 0x80) == 0) break;
    }
    return value;
  };
  const auto skip = [&](std::uint64_t count) {
    while (count-- > 0) read();
  };
  const auto overwrite = [&](std::uint64_t value) {
    for (std::size_t i = begin; i < end; ++i, value >>= 7)
      mapping[i] = static_cast<char>((value & 0x7f) | (i + 1 < end ? 0x80 : 0));
  };
  // The files and the expressions.
  skip(read());
  skip(2 * read());
  while (end < mapping.size()) {
    for (std::uint64_t regions = read(); regions > 0; --regions) {
      const std::uint64_t header = read();
      const bool is_uncounted = header % 4 == kCounterTag && !used.contains(header / 4);
      if (is_uncounted) overwrite(kSkippedRegion);
      skip(header == kBranchRegion ? 5 : 3);
      const std::uint64_t last_column = read();
      if (is_uncounted) overwrite(last_column & ~kGapBit);
    }
  }
}

}  // namespace

bool CountsEachRegion(const Job& job, const PassSwitches& switches) {
  return switches.simulation && std::ranges::count(job, "-fcoverage-mapping") > 0 &&
         std::ranges::count(job, "-fcoverage-mcdc") == 0;
}

std::string WithCountersForFlags(std::string_view module) {
  auto used = UsedCounters(module);
  std::string result;
  Counters in_function;
  while (!module.empty()) {
    const std::string_view original = TakeTextLine(module);
    // It would tell the library that counters are bytes.
    if (original.starts_with("@__llvm_profile_raw_version ")) continue;
    // clang sets some flags twice: before and after the `if` of an `else if`, and the function's
    // own again in `a ?: b`.
    if (original.starts_with("define ")) in_function.clear();
    const std::vector<std::string_view> flag = FlagOperands(original);
    if (!flag.empty() && !in_function.insert(FlagIndex(flag)).second) continue;
    std::string line(original);
    const auto replace = [&](std::string_view from, std::string_view to) {
      for (std::size_t at = 0; (at = line.find(from, at)) != std::string::npos; at += to.size())
        line.replace(at, from.size(), to);
    };
    if (original.starts_with("@__covrec_")) {
      // The function's name, the mapping's size, the hash, the files, and the mapping.
      const auto fields = SplitOperands(original.substr(original.find("}> <{") + 6));
      std::deque<Counters>& functions = used[fields[2]];
      const std::size_t begin = fields[4].find('"');
      const std::string_view text = fields[4].substr(begin, fields[4].rfind('"') + 1 - begin);
      if (!functions.empty()) {
        std::string mapping = BytesOfIrString(text.substr(1, text.size() - 2));
        SkipUncountedRegions(mapping, functions.front());
        functions.pop_front();
        replace(text, AsMetadataString(mapping).substr(1));
      }
    }
    replace(kSetFlag, "@llvm.instrprof.increment(");
    // An inline function has fewer counters in a file without -fsimulation, and must not share
    // them.
    replace("@__profn_", "@__profn_each.");
    result.append(line).append("\n");
  }
  return result + "@backtab_counts_each_region = weak hidden constant i8 0\n";
}

}  // namespace backtab
