#include "process/arguments.h"

#include "base/user_memory.h"
#include "host/process.h"
#include "process/process.h"

namespace kernel {
namespace {

constinit Arguments* first = nullptr;

void AppendBlock(String& text, size_t begin, size_t end) {
  const Process& process = CurrentProcess();
  if (process.thread_count == 0) return;
  const size_t start = text.size();
  text.append(process.arguments->strings.data() + begin, end - begin);
  if (process.arguments_address == 0) return;
  CopyIn(text.data() + start, process.arguments_address + begin, end - begin);
}

}  // namespace

Arguments& LoadArguments() {
  first = new Arguments;
  first->Retain();
  first->argument_count = host::AppendArguments(first->strings);
  // Linux, too, gives a program without arguments an empty one.
  if (first->argument_count == 0) first->strings.append("", ++first->argument_count);
  first->environment_start = first->strings.size();
  first->variable_count = host::AppendEnvironment(first->strings);
  first->path.append(first->strings.data(), std::string_view(first->strings.data()).size());
  return *first;
}

const Arguments& FirstArguments() { return *first; }

std::string_view ProgramName(const Arguments& arguments) {
  std::string_view name = arguments.path;
  name.remove_prefix(name.rfind('/') + 1);
  return name;
}

void AppendArgumentBlock(String& text) {
  AppendBlock(text, 0, CurrentProcess().arguments->environment_start);
}

void AppendEnvironmentBlock(String& text) {
  const Arguments& arguments = *CurrentProcess().arguments;
  AppendBlock(text, arguments.environment_start, arguments.strings.size());
}

std::string_view InitialVariable(std::string_view name) {
  std::string_view all = FirstArguments().strings;
  all.remove_prefix(FirstArguments().environment_start);
  for (size_t start = 0; start < all.size();) {
    std::string_view variable(all.data() + start);
    start += variable.size() + 1;
    if (variable.size() > name.size() && variable.starts_with(name) &&
        variable[name.size()] == '=') {
      variable.remove_prefix(name.size() + 1);
      return variable;
    }
  }
  return {};
}

String InitialWorkingDirectory() {
  String path = host::InitialDirectory();
  return path.starts_with('/') ? path : String("/");
}

}  // namespace kernel
