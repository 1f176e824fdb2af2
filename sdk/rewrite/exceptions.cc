#include "exceptions.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <set>
#include <utility>

#include "link_map.h"
#include "module_reader.h"

namespace backtab {
namespace {

// Reads a module and collects what would have to change. Any surprise ends the reading.
class Scanner : ModuleReader {
 public:
  Scanner(std::string_view module, const Origins& origins,
          const std::vector<std::string>& libraries)
      : ModuleReader(module), origins_(origins), libraries_(libraries) {}

  std::optional<std::string> Run() {
    if (!ReadModule() || needed_ || !has_tags_) return std::nullopt;
    std::string result(module_);
    for (const auto& [place, byte] : edits_) result[place] = static_cast<char>(byte);
    result.erase(tags_.start, tags_.end - tags_.start);
    return result;
  }

 private:
  void ReadSection(const Section& section) override {
    if (section.id == kTypes) ReadTypes();
    if (section.id == kImports) ReadImports();
    if (section.id == kTags) {
      tags_ = section;
      has_tags_ = true;
    }
    // Tags come before code.
    if (section.id == kCode && has_tags_) {
      code_ = position_;
      const std::uint64_t end = FindFunctions();
      ReadCode();
      if (function_ != end) understood_ = false;
    }
  }

  void Edit(std::size_t place, std::uint8_t byte) { edits_.emplace_back(place, byte); }

  void Type() override {
    const std::size_t place = position_;
    Number();
    if (position_ == place + 1 && module_[place] == kExceptionReference) Edit(place, kI32);
  }

  // Returns the number behind the last function.
  std::uint64_t FindFunctions() {
    std::uint64_t index = function_;
    for (const auto& [place, origin] : origins_) {
      if (origin.symbol == "__cxa_throw" || origin.symbol == "__cxa_rethrow" ||
          origin.symbol == "_ZSt17rethrow_exceptionSt13exception_ptr") {
        throwing_.insert(index);
      }
      // The library's operator new for std::nothrow catches what the ordinary one throws.
      if (origin.symbol.starts_with("_Zn") && origin.symbol.ends_with("RKSt9nothrow_t") &&
          !IsOwn(origin.file)) {
        needed_ = true;
      }
      ++index;
    }
    return index;
  }

  bool IsOwn(std::string_view file) const {
    return file != "<internal>" &&
           std::none_of(libraries_.begin(), libraries_.end(),
                        [file](const std::string& library) { return file.starts_with(library); });
  }

  // Raising an exception returns this code when there is no handler, and libc++abi then calls
  // std::terminate, which names the exception.
  void ReplaceRaise(std::size_t end) {
    constexpr std::uint8_t kEndOfStack = 5;
    constexpr std::array<std::uint8_t, 3> kStart = {0 /* locals */, kI32Constant, kEndOfStack};
    if (end - position_ < kStart.size() + 1) understood_ = false;
    for (const std::uint8_t byte : kStart) Edit(position_++, byte);
    while (position_ + 1 < end) Edit(position_++, kNop);
    position_ = end;
  }

  void ReadFunction(std::size_t place, std::size_t end) override {
    const auto origin = origins_.find(place - code_);
    if (origin == origins_.end()) understood_ = false;
    if (!understood_) return;
    own_ = IsOwn(origin->second.file);
    if (origin->second.symbol == "_Unwind_RaiseException") {
      ReplaceRaise(end);
    } else {
      ModuleReader::ReadFunction(place, end);
    }
  }

  void ReadInstruction(std::size_t place, std::uint8_t opcode) override {
    switch (opcode) {
      case kThrow:
      case kThrowReference:
        if (own_) needed_ = true;
        Operands(opcode);
        Edit(place, kUnreachable);
        return Erase(place + 1);
      case kTryTable: {
        if (own_) needed_ = true;
        Edit(place, kBlock);
        Type();
        const std::size_t handlers = position_;
        Handlers();
        return Erase(handlers);
      }
      case kNullReference:
        Operands(opcode);
        if (understood_ && module_[place + 1] == kExceptionReference) {
          Edit(place, kI32Constant);
          Edit(place + 1, 0);
        }
        return;
      case kCall:
      case kReturnCall:
        if (throwing_.contains(Number()) && own_) needed_ = true;
        return;
      default:
        Operands(opcode);
    }
  }

  // Makes everything from `place` on do nothing.
  void Erase(std::size_t place) {
    for (; place < position_; ++place) Edit(place, kNop);
  }

  const Origins& origins_;
  const std::vector<std::string>& libraries_;
  Section tags_ = {};
  bool has_tags_ = false;
  std::size_t code_ = 0;              // where the code section's contents begin
  std::set<std::uint64_t> throwing_;  // functions that throw
  bool own_ = false;  // whether the function that is being read is the program's own
  bool needed_ = false;
  std::vector<std::pair<std::size_t, std::uint8_t>> edits_;
};

}  // namespace

std::optional<std::string> WithoutExceptions(std::string_view module, std::string_view link_map,
                                             const std::vector<std::string>& libraries) {
  return Scanner(module, OriginsInMap(link_map), libraries).Run();
}

}  // namespace backtab
