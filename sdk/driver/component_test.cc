#include "component.h"

#include <gtest/gtest.h>

#include "../rewrite/module_testing.h"

namespace backtab {
namespace {

void AppendCustom(std::string& module, const std::string& name, const Bytes& content) {
  Bytes bytes = {static_cast<int>(name.size())};
  bytes.insert(bytes.end(), name.begin(), name.end());
  bytes.insert(bytes.end(), content.begin(), content.end());
  AppendSection(module, 0, bytes);
}

// Imports and exports a function of the second type, exports its memory and its stack pointer,
// whose value is `number`, and has `more` functions of its own.
std::string Program(int number, int more) {
  std::string module = EmptyModule();
  AppendSection(module, 1, {2, 0x60, 0, 0, 0x60, 0, 1, 0x7f});
  AppendSection(module, 2, {1, 1, 'w', 1, 'i', 0, 1});
  Bytes functions = {more + 1};
  functions.resize(1 + more);
  functions.push_back(1);
  AppendSection(module, 3, functions);
  AppendSection(module, 5, {1, 0, number});
  AppendSection(module, 6, {2, 0x7e, 0, 0x42, 1, 0x0b, 0x7f, 1, 0x41, number, 0x0b});
  AppendSection(module, 7, {3, 1, 'm', 2, 0, 1, 'r', 0, more + 1, 1, 's', 3, 1});
  std::vector<Bytes> bodies(more, {0, 0x0b});
  bodies.push_back({0, 0x41, number, 0x0b});
  AppendSection(module, 10, Bodies(bodies));
  AppendCustom(module, "component-type:x", {7});
  AppendCustom(module, "name", {number});
  return module;
}

TEST(Component, TheInterfaceIsWhatOthersSee) {
  std::string expected = EmptyModule();
  AppendSection(expected, 1, {1, 0x60, 0, 1, 0x7f});
  AppendSection(expected, 2, {1, 1, 'w', 1, 'i', 0, 0});
  AppendSection(expected, 3, {1, 0});
  AppendSection(expected, 4, {1, 0x70, 0, 0});
  AppendSection(expected, 5, {1, 0, 0});
  AppendSection(expected, 6, {1, 0x7f, 1, 0x41, 0, 0x0b});
  AppendSection(expected, 7, {3, 1, 'm', 2, 0, 1, 'r', 0, 1, 1, 's', 3, 0});
  AppendSection(expected, 10, {1, 3, 0, 0, 0x0b});
  AppendCustom(expected, "component-type:x", {7});
  EXPECT_EQ(InterfaceOf(Program(5, 1)), expected);
  EXPECT_EQ(InterfaceOf(Program(9, 3)), expected);
}

TEST(Component, ModulesOfOtherKindsHaveNone) {
  EXPECT_FALSE(InterfaceOf(""));
  EXPECT_FALSE(InterfaceOf(EmptyModule()));
  std::string cut = Program(5, 1);
  cut.resize(cut.size() - 1);
  EXPECT_FALSE(InterfaceOf(cut));
  // A memory from elsewhere.
  std::string module = EmptyModule();
  AppendSection(module, 2, {1, 1, 'w', 1, 'm', 2, 0, 0});
  AppendSection(module, 7, {1, 1, 'm', 2, 0});
  EXPECT_FALSE(InterfaceOf(module));
}

std::string Around(const std::string& module) {
  std::string component;
  Append(component, {0, 'a', 's', 'm', 13, 0, 1, 0});
  AppendSection(component, 7, {1, 2, 3});
  AppendSection(component, 1, Bytes(module.begin(), module.end()));
  AppendSection(component, 1, {4, 5});
  return component;
}

TEST(Component, TakesTheProgramInPlaceOfItsInterface) {
  std::string interface = EmptyModule();
  AppendCustom(interface, "producers", {8});
  std::string program = EmptyModule();
  AppendSection(program, 3, {0});
  std::string inside = program;
  AppendCustom(program, "component-type:x", {7});
  AppendCustom(program, "producers", {6, 6});
  AppendCustom(program, "name", {5});
  AppendCustom(inside, "producers", {8});
  AppendCustom(inside, "name", {5});
  EXPECT_EQ(WithModule(Around(interface), program), Around(inside));
  EXPECT_FALSE(WithModule(interface, program));
  EXPECT_FALSE(WithModule("", program));
}

}  // namespace
}  // namespace backtab
