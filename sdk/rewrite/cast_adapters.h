// The bodies of the functions that function_casts.h adds to a module.
//
// A call with a compatible type goes to the adapter of that type, which widens the arguments to 64
// bits and calls the one dispatcher. The dispatcher narrows them again for the callee's type. The
// added code thus grows with the number of types, not with the number of pairs of types.

#ifndef BACKTAB_SDK_REWRITE_CAST_ADAPTERS_H_
#define BACKTAB_SDK_REWRITE_CAST_ADAPTERS_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "module_editor.h"

namespace backtab {

bool AreCompatible(const Signature& call, const Signature& callee);

// The number of the dispatcher's arguments for these types. A vector takes two.
std::size_t WidenedCount(const std::string& types);

// What the added functions share. Types are numbered from 1 by their tag; tag 0 is a null pointer.
struct CastLayout {
  std::uint32_t table_size;  // before the adapters, which follow in the order of their tags
  std::uint32_t tag_count;   // with tag 0
  std::uint32_t tags;        // the address of one tag for each function pointer
  std::uint32_t pairs;       // the address of one bit for each pair of tags: they are compatible
  std::uint64_t callee;      // the global with the pointer of the last call with another type
  std::size_t arguments;     // the number of the dispatcher's parameters
  std::uint64_t upper_half;  // the global with the rest of a result that is a vector
};

// A type that the dispatcher calls.
struct CastTarget {
  std::uint8_t tag;
  std::uint64_t type;
  Signature signature;
  // For the type of closures, the function that stands for all and gets the pointer last. Else 0.
  std::uint64_t handler;
};

// Both take a pointer and return the pointer to call. The first is small, and is for the calls with
// one tag. If the types differ it calls the second, which also takes that tag.
std::string BodyOfCheck(const CastLayout& layout, std::uint8_t tag, std::uint64_t mismatch);
std::string BodyOfMismatch(const CastLayout& layout);

std::string BodyOfAdapter(const CastLayout& layout, const Signature& call,
                          std::uint64_t dispatcher);
std::string BodyOfDispatcher(const CastLayout& layout, const std::vector<CastTarget>& targets);

}  // namespace backtab

#endif  // BACKTAB_SDK_REWRITE_CAST_ADAPTERS_H_
