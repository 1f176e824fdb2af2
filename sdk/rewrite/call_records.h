// Finds calls of variadic functions that were compiled without a prototype.
//
// WebAssembly passes variable arguments in memory, so such a call would pass wrong ones, often with
// a type that matches. Objects list both sides in a custom section (driver/unprototyped_calls.h),
// and the linker joins those. Each line is one of these:
//
//   variadic NAME FIXED-PARAMETERS
//   call NAME MOST-ARGUMENTS SOURCE
//
// The section also has the sizes of variables from -fcommon (driver/common_symbols.h):
//
//   common NAME BYTES

#ifndef BACKTAB_SDK_REWRITE_CALL_RECORDS_H_
#define BACKTAB_SDK_REWRITE_CALL_RECORDS_H_

#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "module_reader.h"
#include "symbols.h"

namespace backtab {

// The records of a linked module, which must outlive this object.
class CallRecords : ModuleReader {
 public:
  static constexpr std::string_view kSection = "backtab:calls";

  static std::string OfVariadicFunction(std::string_view name, std::size_t parameters);
  static std::string OfCall(std::string_view name, std::size_t arguments, std::string_view source);
  static std::string OfCommonSymbol(std::string_view name, std::size_t size);

  explicit CallRecords(std::string_view module);

  // Describes a call or a variable that cannot work; empty if there is none. The C library, whose
  // files are below `libraries`, has no records.
  std::string FindProblem(const Symbols& symbols, const std::vector<std::string>& libraries) const;
  bool HasCallOf(std::string_view name) const { return calls_.contains(name); }
  std::string ModuleWithoutRecords() const;

 private:
  struct Record {
    std::size_t count = 0;
    std::string_view source;
  };

  void ReadSection(const Section& section) override;

  std::map<std::string_view, Record> variadic_;
  std::map<std::string_view, Record> calls_;        // the one with the most arguments
  std::map<std::string_view, std::size_t> common_;  // the first, which the linker has taken
  std::string_view truncated_;                      // a variable with a larger definition than that
  Section section_{};
};

}  // namespace backtab

#endif  // BACKTAB_SDK_REWRITE_CALL_RECORDS_H_
