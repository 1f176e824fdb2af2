#include "stub_names.h"

#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "module_reader.h"
#include "module_writer.h"

namespace backtab {
namespace {

class StubNameFilter : ModuleReader {
 public:
  StubNameFilter(std::string_view module, bool strips) : ModuleReader(module), strips_(strips) {}

  std::optional<std::string> Run() {
    if (!ReadModule() || result_.empty()) return std::nullopt;
    return std::move(result_);
  }

 private:
  static constexpr std::string_view kMismatch = "signature_mismatch:";
  static constexpr std::string_view kAdapter = "backtab:adapt:";

  void ReadSection(const Section& section) override {
    constexpr std::uint8_t kFunctionNames = 1;
    if (section.id != kCustom || Text() != "name") return;
    const std::string header(module_.substr(section.begin, position_ - section.begin));
    std::string subsections;
    while (understood_ && position_ < section.end) {
      const std::uint8_t id = Byte();
      const std::string contents = id == kFunctionNames ? FunctionNames() : std::string(Text());
      if (contents.empty() || (strips_ && id != kFunctionNames)) continue;
      AppendBytes(subsections, {id});
      AppendText(subsections, contents);
    }
    result_ = module_.substr(0, section.start);
    if (!subsections.empty()) {
      AppendBytes(result_, {kCustom});
      AppendText(result_, header + subsections);
    }
    result_ += module_.substr(section.end);
  }

  // Returns "" if none is left.
  std::string FunctionNames() {
    Number();  // the size
    std::vector<std::pair<std::uint64_t, std::string_view>> names;
    // A function has a stub for each wrong type.
    std::map<std::string_view, int> unadapted;
    List([&] {
      const std::uint64_t index = Number();
      const std::string_view name = names.emplace_back(index, Text()).second;
      if (name.starts_with(kMismatch)) ++unadapted[name.substr(kMismatch.size())];
      if (name.starts_with(kAdapter)) --unadapted[name.substr(kAdapter.size())];
    });
    std::erase_if(names, [&](const auto& entry) {
      const std::string_view name = entry.second;
      if (name.starts_with(kMismatch)) return unadapted[name.substr(kMismatch.size())] <= 0;
      return strips_ && name != "undefined_stub" &&
             name.find("_bitcast_invalid") == std::string_view::npos;
    });
    std::string contents;
    if (!names.empty()) AppendNumber(contents, names.size());
    for (const auto& [index, name] : names) {
      AppendNumber(contents, index);
      AppendText(contents, name);
    }
    return contents;
  }

  const bool strips_;
  std::string result_;
};

}  // namespace

std::optional<std::string> WithStubNames(std::string_view module, bool strips) {
  return StubNameFilter(module, strips).Run();
}

}  // namespace backtab
