// What the types of WebAssembly do not tell the link: which functions and calls are variadic.
//
// Variable arguments are passed in memory, so a call that disagrees with the function would pass
// wrong ones, often with a type that matches. Objects list both sides in a custom section
// (driver/unprototyped_calls.h), and the linker joins those. Each line is one of these:
//
//   variadic NAME FIXED-PARAMETERS   a definition
//   unit                             begins the lines of one source, of the next five kinds
//   global NAME                      any definition that other files can call
//   local NAME                       any other definition
//   variadic-local NAME              says more about such a one
//   fixed-call NAME                  the source calls this function of another file
//   variadic-call NAME
//   call NAME MOST-ARGUMENTS SOURCE  from earlier releases: a call with no prototype and no thunk
//
// The section also has the sizes of variables from -fcommon (driver/common_symbols.h):
//
//   common NAME BYTES
//
// And it has the functions that are not valid WebAssembly (driver/invalid_code.h):
//
//   invalid NAME of SOURCE

#ifndef BACKTAB_SDK_REWRITE_CALL_RECORDS_H_
#define BACKTAB_SDK_REWRITE_CALL_RECORDS_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "module_reader.h"
#include "symbols.h"

namespace backtab {

// How a call passes its arguments, or a function takes them.
enum class Convention : std::uint8_t { kUnknown, kFixed, kVariadic };

// The thunk for calls without a prototype is named PREFIX.FUNCTION.RESULT.ARGUMENT…, with LLVM's
// types. It calls the function through a constant pointer.
constexpr std::string_view kThunkPrefix = "__unprototyped.";

// The records of an object or a linked module, which must outlive this object.
class CallRecords : ModuleReader {
 public:
  static constexpr std::string_view kSection = "backtab:calls";

  struct Unit {
    std::vector<std::string_view> globals;
    std::vector<std::string_view> locals;
    std::vector<std::string_view> variadic_locals;
    std::map<std::string_view, Convention> calls;
  };

  static std::string OfVariadicFunction(std::string_view name, std::size_t parameters);
  static std::string OfUnit(const Unit& unit);
  static std::string OfCommonSymbol(std::string_view name, std::size_t size);
  static std::string OfInvalid(std::string_view name, std::string_view source);

  explicit CallRecords(std::string_view module);

  // Describes a call or a variable that cannot work; empty if there is none. The C library, whose
  // files are below `libraries`, has no records.
  std::string FindProblem(const Symbols& symbols, const std::vector<std::string>& libraries) const;
  Convention ConventionOf(const Origin& function, const std::vector<std::string>& libraries) const;
  // The variadic functions, also local ones and those of C++, and any others with their names.
  std::set<std::uint64_t> VariadicFunctions(const Symbols& symbols,
                                            const std::vector<std::string>& libraries) const;
  bool HasCallOf(std::string_view name) const { return calls_.contains(name); }
  const std::vector<Unit>& units() const { return units_; }
  const std::map<std::string_view, std::size_t>& common_symbols() const { return common_; }
  // Empty if the function has no such record.
  std::string_view SourceOfInvalid(std::string_view name) const;
  std::string ModuleWithoutRecords() const;

 private:
  struct Record {
    std::size_t count = 0;
    std::string_view source;
  };

  void ReadSection(const Section& section) override;

  std::vector<Unit> units_;
  std::multiset<std::string_view> globals_;
  std::multimap<std::string_view, std::size_t> variadic_;
  std::map<std::string_view, Record> calls_;        // the one with the most arguments
  std::map<std::string_view, std::size_t> common_;  // the first, which the linker has taken
  std::string_view truncated_;                      // a variable with a larger definition than that
  std::map<std::string_view, std::string_view> invalid_;
  Section section_{};
};

}  // namespace backtab

#endif  // BACKTAB_SDK_REWRITE_CALL_RECORDS_H_
