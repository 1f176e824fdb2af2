#include "module_check.h"

#include <bit>
#include <cstdint>
#include <set>
#include <string>
#include <utility>

#include "function_check.h"

namespace backtab {
namespace {

class ModuleChecker : CheckingReader {
 public:
  explicit ModuleChecker(std::string_view module) : CheckingReader(module) {}

  std::vector<ModuleFault> Run() {
    ReadModule();
    Expect(function_ == declared_.functions.size(), "a function has no code");
    for (const Signature& type : declared_.types) {
      Expect(type.parameters.size() <= 1000 || !faults_.empty(),
             "a call has more than 1,000 arguments");
    }
    if (const char* reason = fault()) faults_.push_back({reason, std::nullopt});
    return std::move(faults_);
  }

 private:
  enum Kind : std::uint8_t { kOfFunction, kOfTable, kOfMemory, kOfGlobal, kOfTag };

  void ReadSection(const Section& section) override {
    if (section.id != kCustom) {
      Expect(seen_.insert(section.id).second, "duplicate section");
      ReadContents(section);
    } else if (ReadName() == "name" && !faults_.empty()) {
      NameFaults(section.end);
    }
    Expect(position_ <= section.end, "a section exceeds its size");
  }

  void ReadContents(const Section& section) {
    const auto declare = [this](Kind kind) { List([&] { Declare(kind); }); };
    switch (section.id) {
      case kTypes:
        List([this] { ReadSignature(); });
        break;
      case kImports:
        List([this] {
          ReadName();
          ReadName();
          Declare(Byte());
        });
        function_ = imports_ = declared_.functions.size();
        break;
      case kFunctions:
        declare(kOfFunction);
        break;
      case kTables:
        declare(kOfTable);
        break;
      case kMemories:
        declare(kOfMemory);
        break;
      case kTags:
        declare(kOfTag);
        break;
      case kGlobals:
        List([this] {
          Declare(kOfGlobal);
          ReadExpression();
        });
        break;
      case kExports:
        List([this] { ReadExport(); });
        break;
      case kElements:
        List([this] { ReadElements(); });
        break;
      case kDataCount:
        declared_.data_segments = Number32();
        break;
      case kCode:
        ReadCode();
        break;
      default:
        return;
    }
    Expect(position_ >= section.end, "a section has trailing bytes");
  }

  void ReadSignature() {
    constexpr std::uint8_t kFunctionType = 0x60;
    if (Byte() != kFunctionType) GiveUp();
    Signature& type = declared_.types.emplace_back();
    List([&] { type.parameters += ReadValueType(); });
    List([&] { type.results += ReadValueType(); });
  }

  void Declare(std::uint8_t kind) {
    switch (kind) {
      case kOfFunction:
        return declared_.functions.push_back(Index(declared_.types.size(), "unknown type"));
      case kOfTable:
        declared_.tables += ReadValueType();
        Expect(declared_.tables.back() < kV128, "a table of numbers");
        return ReadLimits();
      case kOfMemory:
        ++declared_.memories;
        return ReadLimits();
      case kOfGlobal:
        return declared_.globals.push_back({ReadValueType(), Byte() != 0});
      case kOfTag:
        Byte();
        return declared_.tags.push_back(Index(declared_.types.size(), "unknown type"));
      default:
        return GiveUp();
    }
  }

  void ReadLimits() {
    const std::uint8_t flags = Byte();
    if (flags > (kHasMaximum | kIsShared)) GiveUp();
    const std::uint32_t minimum = Number32();
    if ((flags & kHasMaximum) != 0) Expect(Number32() >= minimum, "a size exceeds its maximum");
  }

  void ReadExport() {
    Expect(exports_.insert(ReadName()).second, "two exports have the same name");
    if (Byte() == kOfFunction) return ReadReference();
    Number32();
  }

  void ReadElements() {
    constexpr std::uint32_t kIsInactive = 1;
    constexpr std::uint32_t kNamesTable = 2;
    const std::uint32_t flags = Number32();
    Expect(flags <= (kIsInactive | kNamesTable), "unknown kind of element segment");
    if (flags == kNamesTable) Index(declared_.tables.size(), "unknown table");
    if ((flags & kIsInactive) == 0) ReadExpression();
    if (flags != 0) Byte();
    List([this] { ReadReference(); });
    ++declared_.element_segments;
  }

  void ReadReference() {
    declared_.referenced.insert(Index(declared_.functions.size(), "unknown function"));
  }

  // Attributes can put the bytes of a source in any encoding here.
  std::string_view ReadName() {
    const std::string_view name = Text();
    Expect(IsUtf8(name), "the name of an import, export or section is not UTF-8");
    return name;
  }

  static bool IsUtf8(std::string_view text) {
    constexpr std::uint32_t kSmallest[] = {0, 0, 0x80, 0x800, 0x1'0000};  // by length
    for (std::size_t i = 0; i < text.size();) {
      const auto first = static_cast<std::uint8_t>(text[i++]);
      const int length = std::countl_one(first);
      if (length == 1 || length > 4) return false;
      std::uint32_t code = first & (0x7f >> length);
      for (int more = 1; more < length; ++more) {
        if (i == text.size() || (text[i] & 0xc0) != 0x80) return false;
        code = code << 6 | (text[i++] & 0x3f);
      }
      const bool is_surrogate = code >= 0xd800 && code <= 0xdfff;
      if (code < kSmallest[length] || code > 0x10'ffff || is_surrogate) return false;
    }
    return true;
  }

  void ReadFunction(std::size_t /*place*/, std::size_t end) override {
    if (!Expect(function_ < declared_.functions.size(), "code without a function")) return;
    const auto index = static_cast<std::size_t>(function_);
    const std::size_t begin = std::exchange(position_, end);
    if (const char* reason = CheckFunction(declared_, declared_.types[declared_.functions[index]],
                                           module_.substr(begin, end - begin))) {
      faults_.push_back({reason, FaultyFunction{index, index - imports_, {}}});
    }
  }

  void NameFaults(std::size_t end) {
    ReadFunctionNames(end, [this](std::uint64_t index, std::string_view name) {
      for (auto& [reason, function] : faults_) {
        if (function && function->index == index) function->name = name;
      }
    });
  }

  Declarations declared_;
  std::size_t imports_ = 0;      // of functions
  std::set<std::uint8_t> seen_;  // ids of sections
  std::set<std::string_view> exports_;
  std::vector<ModuleFault> faults_;
};

}  // namespace

std::vector<ModuleFault> CheckModule(std::string_view module) {
  return ModuleChecker(module).Run();
}

}  // namespace backtab
