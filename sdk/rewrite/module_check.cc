#include "module_check.h"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <vector>

#include "module_reader.h"
#include "symbols.h"

namespace backtab {
namespace {

// The limit of the WebAssembly JavaScript API, parameters included.
constexpr std::uint64_t kMostLocals = 50'000;

bool IsValueType(std::uint8_t byte) { return byte > kNoResult && byte < 0x80; }

class ModuleChecker : ModuleReader {
 public:
  explicit ModuleChecker(std::string_view module) : ModuleReader(module) {}

  std::string Run(std::string_view link_map) {
    if (ReadModule()) Expect(function_ == function_types_.size(), "a function has no code");
    // Some of the linker's options make it write something else than a module.
    if (position_ == 0 || has_unknown_entries_) return "";
    if (fault_.empty() && understood_) return "";
    if (fault_.empty()) fault_ = "unexpected end";
    std::string place = "the linked module";
    if (faulty_function_) {
      const Symbols symbols(module_, link_map);
      const auto found = symbols.functions().find(*faulty_function_);
      if (found != symbols.functions().end()) {
        place = "function " + std::string(found->second.symbol) + " of " +
                std::string(found->second.file);
      }
    }
    if (fault_ == kTooManyLocals) return place + " " + std::string(kTooManyLocals);
    return place + " is not valid WebAssembly (" + std::string(fault_) +
           "); recompile the objects, and check any assembly in them";
  }

 private:
  static constexpr std::string_view kTooManyLocals =
      "has more than the 50,000 local variables that engines allow; compile it with -O1, or split "
      "it";

  // What follows something unknown proves nothing.
  void Expect(bool condition, std::string_view fault) {
    if (condition || !understood_) return;
    fault_ = fault;
    understood_ = false;
  }

  std::uint64_t Index(std::uint64_t count, std::string_view fault) {
    const std::uint64_t index = Number();
    Expect(index < count, fault);
    return index;
  }
  std::uint64_t TypeIndex() { return Index(parameters_.size(), "unknown type"); }

  // The passes keep each value type in one byte, and use it as the type of a block too.
  void Type() override { Expect(IsValueType(Byte()), "unknown value type"); }

  void ReadSection(const Section& section) override {
    if (section.id == kCustom) {
      Text();
    } else {
      Expect(seen_.insert(section.id).second, "duplicate section");
      ReadContents(section);
    }
    Expect(position_ <= section.end, "a section exceeds its size");
  }

  void ReadContents(const Section& section) {
    switch (section.id) {
      case kTypes:
        parameters_ = ReadTypes();
        break;
      case kImports:
        List([this] {
          Text();
          Text();
          if (Byte() != 0) understood_ = false;
          function_types_.push_back(TypeIndex());
          ++function_;
        });
        break;
      case kFunctions:
        List([this] { function_types_.push_back(TypeIndex()); });
        break;
      case kGlobals:
        List([this] {
          Type();
          Byte();
          for (std::uint8_t opcode = Byte(); understood_ && opcode != kEnd; opcode = Byte()) {
            Operands(opcode);
          }
          ++globals_;
        });
        break;
      case kCode:
        ReadCode();
        break;
      default:
        return;
    }
    has_unknown_entries_ =
        !understood_ && fault_.empty() && section.id != kFunctions && section.id != kCode;
    Expect(position_ >= section.end, "a section has trailing bytes");
  }

  void ReadFunction(std::size_t /*place*/, std::size_t end) override {
    Expect(function_ < function_types_.size(), "code without a function");
    if (!understood_) return;
    locals_ = parameters_[function_types_[function_]];
    List([this] {
      const std::uint64_t count = Number();
      Type();
      Expect(count <= kMostLocals && locals_ + count <= kMostLocals, kTooManyLocals);
      locals_ += count;
    });
    blocks_ = {kBlock};
    ReadInstructions(end);
    Expect(blocks_.empty() && position_ == end, "missing end");
    if (!fault_.empty()) {
      faulty_function_ = function_;
      return;
    }
    // A pass may skip a function with an unknown instruction, and read the next one.
    understood_ = true;
    position_ = end;
  }

  void ReadInstruction(std::size_t /*place*/, std::uint8_t opcode) override {
    Expect(!blocks_.empty(), "code after the end");
    if (!understood_) return;
    switch (opcode) {
      case kBlock:
      case kLoop:
      case kIf:
      case kTryTable:
        return ReadBlock(opcode);
      case kElse:
        Expect(blocks_.back() == kIf, "else without if");
        blocks_.back() = kElse;
        return;
      case kEnd:
        return blocks_.pop_back();
      case kBranchTable:
        List([this] { ReadLabel(); });
        return ReadLabel();
      case kBranch:
      case kBranchIf:
        return ReadLabel();
      case kCall:
      case kReturnCall:
        Index(function_types_.size(), "unknown function");
        return;
      case kCallIndirect:
      case kReturnCallIndirect:
        TypeIndex();
        return Numbers(1);
      case kLocalGet:
      case kLocalSet:
      case kLocalTee:
        Index(locals_, "unknown local");
        return;
      case kGlobalGet:
      case kGlobalSet:
        Index(globals_, "unknown global");
        return;
      default:
        return Operands(opcode);
    }
  }

  void ReadBlock(std::uint8_t opcode) {
    const std::size_t place = position_;
    const std::uint8_t first = Byte();
    if (first != kNoResult && !IsValueType(first)) {
      position_ = place;
      TypeIndex();
    }
    if (opcode == kTryTable) {
      List([this] {
        constexpr std::uint8_t kCatchAll = 2;
        const std::uint8_t kind = Byte();
        Expect(kind <= kCatchAll + 1, "unknown handler");
        if (kind < kCatchAll) Number();
        ReadLabel();
      });
    }
    blocks_.push_back(opcode);
  }

  void ReadLabel() { Index(blocks_.size(), "unknown label"); }

  std::string_view fault_;
  std::optional<std::uint64_t> faulty_function_;
  bool has_unknown_entries_ = false;       // among the types, imports or globals
  std::set<std::uint8_t> seen_;            // ids of sections
  std::vector<std::uint64_t> parameters_;  // how many, by type
  std::vector<std::uint64_t> function_types_;
  std::uint64_t globals_ = 0;
  // Of the function that is being read.
  std::uint64_t locals_ = 0;
  std::vector<std::uint8_t> blocks_;  // the opcodes of the open ones
};

}  // namespace

std::string CheckModule(std::string_view module, std::string_view link_map) {
  return ModuleChecker(module).Run(link_map);
}

}  // namespace backtab
