// The symbols and constructors of a relocatable object, which its `linking` section lists.
//
// Relocations refer to symbols by their position, so symbols may be changed and appended, but not
// removed.

#ifndef BACKTAB_SDK_DRIVER_OBJECT_FILE_H_
#define BACKTAB_SDK_DRIVER_OBJECT_FILE_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace backtab {

struct ObjectSymbol {
  enum Kind : std::uint8_t { kFunctionSymbol = 0, kDataSymbol = 1, kSectionSymbol = 3 };
  enum Flag : std::uint16_t {
    kWeak = 0x1,
    kLocal = 0x2,
    kHidden = 0x4,
    kUndefined = 0x10,
    kExported = 0x20,
    kExplicitName = 0x40,  // An undefined symbol has another name than its import.
    kUsed = 0x80,
    kThreadLocal = 0x100,
  };

  // Globals, tags and tables belong to the compiler, not to the source.
  bool IsFunctionOrData() const { return kind == kFunctionSymbol || kind == kDataSymbol; }
  bool IsDefinition() const { return IsFunctionOrData() && (flags & (kLocal | kUndefined)) == 0; }
  bool IsReference() const { return IsFunctionOrData() && (flags & kUndefined) != 0; }

  std::uint8_t kind = 0;
  std::uint64_t flags = 0;
  std::string name;
  // The encoded index of a function, or the segment, offset and size of data.
  std::string place;
};

struct ObjectFile {
  std::vector<ObjectSymbol> symbols;
  // Positions in `symbols`, in the order in which the functions have to run.
  std::vector<std::size_t> constructors;
  std::vector<std::uint64_t> priorities;  // of `constructors`
  // Only shared objects have this: the paths of the shared objects that they were linked with,
  // and of the archives that need others (archive_needs.h).
  std::optional<std::vector<std::string>> needed;
};

// Whether `object` was compiled with -flto.
inline bool IsBitcode(std::string_view object) { return object.starts_with("BC\xc0\xde"); }

void AppendCustomSection(std::string& object, std::string_view name, std::string_view content);

// The content of the first custom section of that name, or "".
std::string_view CustomSectionOf(std::string_view object, std::string_view name);

// Returns nothing for anything but a relocatable WebAssembly object.
std::optional<ObjectFile> ReadObject(std::string_view object);

// Returns `object` marked as a shared object.
std::string AsSharedObject(std::string object, const std::vector<std::string>& needed);

// Returns `object` with other symbols, without that mark and without its list of constructors.
// The linker keeps all its copies of inline functions, since local symbols may now refer to them.
std::string WithSymbols(std::string_view object, const std::vector<ObjectSymbol>& symbols);

}  // namespace backtab

#endif  // BACKTAB_SDK_DRIVER_OBJECT_FILE_H_
