// Reads wasm-ld's map, which tells what became part of a program and where it came from.

#ifndef BACKTAB_SDK_REWRITE_LINK_MAP_H_
#define BACKTAB_SDK_REWRITE_LINK_MAP_H_

#include <cstddef>
#include <map>
#include <set>
#include <string_view>

namespace backtab {

// What a function of the module is.
struct Origin {
  std::string_view file;
  std::string_view symbol;

  bool is_of_kernel() const { return file.find("/libkernel.a(") != std::string_view::npos; }
  bool is_of_sanitizer() const {
    return file.find("/compiler-rt/libasan.a(") != std::string_view::npos ||
           file.find("/compiler-rt/libubsan.a(") != std::string_view::npos;
  }
};

// Functions in their order in the module, by their place in the code section.
using Origins = std::map<std::size_t, Origin>;

Origins OriginsInMap(std::string_view link_map);

// A part of the program's data; of size 0 when there is none.
struct Segment {
  std::size_t address = 0;
  std::size_t size = 0;
};
Segment SegmentInMap(std::string_view link_map, std::string_view name);

// What the program has of the archive with this file name.
std::set<std::string_view> SymbolsOfArchive(std::string_view link_map, std::string_view archive);

// What the program has of the C library.
std::set<std::string_view> LibraryFunctionsInMap(std::string_view link_map);

// Whether the program has stubs in place of a kernel of its own.
bool IsLinkedWithStubs(std::string_view link_map);

}  // namespace backtab

#endif  // BACKTAB_SDK_REWRITE_LINK_MAP_H_
