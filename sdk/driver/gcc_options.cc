#include "gcc_options.h"

namespace backtab {
namespace {

// These lists have the beginnings of names, without "-f", "-m" and "no-". A space ends each.
constexpr std::string_view kGccTuning =
    "abi-version= aggressive-loop-optimizations analyzer canonical-system-headers cf-protection "
    "concepts-diagnostics-depth= conserve-stack constexpr-cache-depth= constexpr-loop-limit= "
    "crossjumping devirtualize-at-ltrans diagnostics-plain-output diagnostics-show-caret "
    "diagnostics-urls= ext-numeric-literals fat-lto-objects gnu-unique graphite hardened ipa- "
    "lifetime-dse loop-nest-optimize lto-partition= opt-info partial-inlining pch-deps "
    "profile-abs-path record-gcc-switches reorder-blocks-and-partition stack-reuse= "
    "track-macro-expansion tree-loop- tree-pre use-linker-plugin var-tracking vect-cost-model "
    "zero-call-used-regs= ";

constexpr std::string_view kOfOtherProcessors =
    "3dnow 64 abm accumulate-outgoing-args adx aes amx- arch= avx bmi branch-protection= "
    "clflushopt clwb cmodel= cpu=native crc32 cx16 f16c fma fpmath= fsgsbase function-return= "
    "fxsr gfni harden-sls= incoming-stack-boundary= indirect-branch lzcnt mmx movbe "
    "outline-atomics pclmul popcnt preferred-stack-boundary= prfchw rdrnd rdseed rtm sahf sha "
    "shstk sse ssse3 tls-dialect= vaes vpclmulqdq vzeroupper waitpkg xsave ";

bool IsListedOption(std::string_view option, std::string_view family, std::string_view list) {
  if (!option.starts_with(family)) return false;
  option.remove_prefix(family.size());
  if (option.starts_with("no-")) option.remove_prefix(3);
  for (; !list.empty(); list.remove_prefix(list.find(' ') + 1)) {
    if (option.starts_with(list.substr(0, list.find(' ')))) return true;
  }
  return false;
}

}  // namespace

bool IsGccTuning(std::string_view option) {
  return option == "-march=native" || option == "-pass-exit-codes" ||
         option == "-Wa,-mbranches-within-32B-boundaries" ||
         IsListedOption(option, "-f", kGccTuning);
}

bool IsForOtherProcessor(std::string_view option) {
  return IsListedOption(option, "-m", kOfOtherProcessors);
}

std::optional<std::string> ClangSpelling(std::string_view option) {
  const std::string value(option.substr(option.find('=') + 1));
  if (value.empty() || value.find_first_not_of("0123456789") != std::string::npos) return {};
  if (option.starts_with("-flto=")) return "-flto";
  if (!option.starts_with("-fconstexpr-ops-limit=")) return {};
  // clang's limit has 32 bits.
  return "-fconstexpr-steps=" + (value.size() > 9 ? "2147483647" : value);
}

void RequireCpp20(std::vector<std::string>& arguments) {
  std::string standard = "-std=gnu++17";
  for (const std::string& argument : arguments) {
    if (argument.starts_with("-std=") || argument.starts_with("--std=")) standard = argument;
  }
  const std::size_t year = standard.find("++1");
  if (year == std::string::npos) return;
  arguments.push_back(standard.substr(0, year) + "++20");
  // The source may use what C++20 has changed or removed.
  arguments.insert(arguments.begin(), {"-fno-char8_t", "-Wno-deprecated"});
  for (const std::string part :
       {"BINDER_TYPEDEFS", "NEGATORS", "RAW_STORAGE_ITERATOR", "SHARED_PTR_UNIQUE",
        "TEMPORARY_BUFFER", "TYPE_TRAITS", "UNCAUGHT_EXCEPTION"}) {
    arguments.insert(arguments.begin(), "-D_LIBCPP_ENABLE_CXX20_REMOVED_" + part);
  }
}

// They come first, so that an explicit -Werror=NAME still holds.
void TolerateGccOptions(std::vector<std::string>& arguments) {
  arguments.insert(arguments.begin(),
                   {"-Wno-error=unknown-warning-option", "-Wno-error=ignored-optimization-argument",
                    "-Wno-error=deprecated-ofast", "-Wno-error=unsupported-floating-point-opt"});
}

}  // namespace backtab
