#include "link_step.h"

#include <algorithm>

#include "system.h"

namespace backtab {

bool IsInLibraries(std::string_view file, const std::vector<std::string>& libraries) {
  return std::any_of(libraries.begin(), libraries.end(),
                     [file](const std::string& library) { return file.starts_with(library); });
}

std::vector<LinkerInput> LinkerInputs(const std::vector<std::string>& arguments,
                                      const std::vector<std::string>& libraries) {
  std::vector<std::string> directories;
  for (const std::string& argument : arguments) {
    if (argument.starts_with("-L")) directories.push_back(argument.substr(2) + "/");
  }
  std::vector<LinkerInput> files;
  bool is_whole = false;
  for (std::size_t i = 0; i < arguments.size(); ++i) {
    const auto add = [&](const std::string& path) {
      if (!IsFile(path)) return false;
      if (!IsInLibraries(path, libraries)) files.push_back({i, path, is_whole});
      return true;
    };
    const std::string& argument = arguments[i];
    if (argument.ends_with("-whole-archive")) is_whole = !argument.ends_with("-no-whole-archive");
    if (argument == "-o") ++i;
    if (!argument.starts_with('-')) add(argument);
    if (!argument.starts_with("-l")) continue;
    const std::string name =
        argument.starts_with("-l:") ? argument.substr(3) : "lib" + argument.substr(2) + ".a";
    for (const std::string& directory : directories) {
      if (add(directory + name)) break;
    }
  }
  return files;
}

std::vector<std::string> InputFiles(const std::vector<std::string>& arguments,
                                    const std::vector<std::string>& libraries) {
  std::vector<std::string> files;
  for (const LinkerInput& input : LinkerInputs(arguments, libraries)) files.push_back(input.path);
  return files;
}

bool AddMainThread(std::vector<std::string>& arguments, std::string_view link_map,
                   const std::string& runtime) {
  const auto reactor = std::ranges::find(arguments, runtime + "/reactor.o");
  if (reactor == arguments.end()) return false;
  for (const char* line : {" main\n", " __main_argc_argv\n", " __main_void\n"}) {
    if (link_map.find(line) == std::string_view::npos) continue;
    arguments.insert(reactor, runtime + "/reactor_main.o");
    return true;
  }
  return false;
}

std::string FirstLinkerError(std::string_view messages) {
  // The name of a member may come between.
  for (const std::string_view start : {"error: ", "): "}) {
    const std::size_t at = messages.find(start);
    if (at != std::string_view::npos) messages.remove_prefix(at + start.size());
    messages = messages.substr(0, messages.find('\n'));
  }
  return std::string(messages);
}

// A duplicate takes three lines: the error, the first definition and the second one.
bool OnlyReplacesLibraryFunctions(std::string_view messages,
                                  const std::vector<std::string>& libraries) {
  constexpr std::string_view kDuplicate = "error: duplicate symbol: ";
  constexpr std::string_view kPlace = "\n>>> defined in ";
  bool found = false;
  for (std::size_t at = 0; (at = messages.find("error: ", at)) != std::string_view::npos;) {
    if (messages.substr(at).starts_with("error: too many errors")) break;
    if (!messages.substr(at).starts_with(kDuplicate)) return false;
    for (const bool of_library : {false, true}) {
      at = messages.find(kPlace, at);
      if (at == std::string_view::npos) return false;
      at += kPlace.size();
      if (IsInLibraries(messages.substr(at), libraries) != of_library) return false;
    }
    found = true;
  }
  return found;
}

}  // namespace backtab
