// Validates the code of one function, as the WebAssembly specification defines that.

#ifndef BACKTAB_SDK_REWRITE_FUNCTION_CHECK_H_
#define BACKTAB_SDK_REWRITE_FUNCTION_CHECK_H_

#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "module_editor.h"
#include "module_reader.h"

namespace backtab {

// What a module's code may refer to, imports first.
struct Declarations {
  struct Global {
    char type;
    bool is_mutable;
  };

  std::vector<Signature> types;
  // These two have indices in `types`.
  std::vector<std::size_t> functions;
  std::vector<std::size_t> tags;
  std::string tables;  // the types of their elements
  std::vector<Global> globals;
  std::size_t memories = 0;
  std::size_t element_segments = 0;
  std::size_t data_segments = 0;     // as the data count section announces them
  std::set<std::size_t> referenced;  // the functions that `ref.func` may name
};

// Reads until the first fault, or until something that belongs to a proposal that it does not know.
// Both make `understood_` false.
class CheckingReader : protected ModuleReader {
 protected:
  using ModuleReader::ModuleReader;

  // Returns whether reading can go on.
  bool Expect(bool condition, const char* fault) {
    if (!condition && understood_) {
      fault_ = fault;
      understood_ = false;
    }
    return understood_;
  }
  void GiveUp();
  // Null if the bytes are valid or unknown.
  const char* fault() const { return understood_ ? nullptr : fault_; }

  std::uint32_t Number32();
  std::size_t Index(std::size_t count, const char* fault);
  // Reads an index, and returns that element. After a fault it returns an empty one.
  template <typename Elements>
  typename Elements::value_type ElementOf(const Elements& elements, const char* fault) {
    const std::size_t index = Index(elements.size(), fault);
    return understood_ ? elements[index] : typename Elements::value_type();
  }
  char ReadValueType();

 private:
  const char* fault_ = "unexpected end";
};

// The faults that are limits of the WebAssembly JavaScript API begin with this.
inline constexpr std::string_view kExceededLimit = "has more than ";

// Returns the first fault, or null. `body` begins with the declaration of the locals.
const char* CheckFunction(const Declarations& module, const Signature& signature,
                          std::string_view body);

}  // namespace backtab

#endif  // BACKTAB_SDK_REWRITE_FUNCTION_CHECK_H_
