#include "module_editor.h"

#include <gtest/gtest.h>

#include "module_testing.h"
#include "module_writer.h"

namespace backtab {
namespace {

class FunctionAdder : ModuleEditor {
 public:
  explicit FunctionAdder(std::string_view module) : ModuleEditor(module) {}

  std::string Run() {
    EXPECT_TRUE(Open());
    AddFunction("new", {}, std::string{0, kEnd});
    return Write();
  }

  // The offset of `bytes` from the contents of the code section, as debug information counts.
  std::size_t OffsetInCode(std::string_view bytes) {
    EXPECT_TRUE(Open() && ReadFunctions() && Seek(kCode));
    return module_.find(bytes) - position_;
  }
};

TEST(ModuleEditor, KeepsOffsetsWhenTheNumberOfFunctionsTakesAnotherByte) {
  constexpr int kMostInOneByte = 127;
  std::vector<Bytes> bodies(kMostInOneByte, {0, 0x0b});
  bodies[1] = {0, 0x10, 0x80, 0x80, 0x80, 0x80, 0, 0x0b};
  bodies[2] = {0, 0x41, 0x2a, 0x1a, 0x0b};
  std::string module = EmptyModule();
  AppendSection(module, 1, {1, 0x60, 0, 0});
  AppendBytes(module, {kFunctions});
  AppendText(module, static_cast<char>(kMostInOneByte) + std::string(kMostInOneByte, 0));
  std::string code;
  Append(code, Bodies(bodies));
  AppendBytes(module, {kCode});
  AppendText(module, code);
  AppendSection(module, 0, {7, '.', 'd', 'e', 'b', 'u', 'g', '_'});

  const std::string edited = FunctionAdder(module).Run();
  EXPECT_EQ(FunctionAdder(edited).OffsetInCode("\x41\x2a"),
            FunctionAdder(module).OffsetInCode("\x41\x2a"));
}

TEST(ModuleEditor, NamesTheFunctionsThatItAdds) {
  std::string module = EmptyModule();
  AppendSection(module, 0, {4, 'n', 'a', 'm', 'e', 1, 1, 0});
  EXPECT_TRUE(FunctionAdder(module).Run().ends_with(std::string("\1\16\1\0\13backtab:new", 16)));
}

}  // namespace
}  // namespace backtab
