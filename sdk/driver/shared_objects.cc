#include "shared_objects.h"

#include <algorithm>
#include <utility>

#include "dlopen_modules.h"
#include "link_step.h"
#include "object_file.h"
#include "system.h"

namespace backtab {
namespace {

// Removes every `option=VALUE` and `option VALUE`, and returns the values.
std::vector<std::string> TakeOptions(std::vector<std::string>& arguments,
                                     const std::string& option) {
  std::vector<std::string> values;
  std::vector<std::string> others;
  for (std::size_t i = 0; i < arguments.size(); ++i) {
    if (arguments[i] == option && i + 1 < arguments.size()) {
      values.push_back(arguments[++i]);
    } else if (arguments[i].starts_with(option + "=")) {
      values.push_back(arguments[i].substr(option.size() + 1));
    } else {
      others.push_back(arguments[i]);
    }
  }
  arguments = std::move(others);
  return values;
}

std::string CanonicalPath(const std::string& path) { return RealPath(path).value_or(path); }

}  // namespace

SharedObjectLink::SharedObjectLink(const Configuration& configuration,
                                   std::vector<std::string> libraries,
                                   std::filesystem::path temporary, ReadFunction read,
                                   WriteFunction write)
    : configuration_(configuration),
      libraries_(std::move(libraries)),
      temporary_(std::move(temporary)),
      read_(std::move(read)),
      write_(std::move(write)) {}

std::string SharedObjectLink::Prepare(std::vector<std::string>& arguments) {
  for (const std::string& argument : arguments) {
    if (argument.starts_with("-L")) directories_.push_back(argument.substr(2) + "/");
  }
  if (std::erase(arguments, "--shared") > 0) {
    PrepareSharedObject(arguments);
    return "";
  }
  AddSharedLibraries(arguments);
  return AddModules(arguments);
}

std::string SharedObjectLink::Finish() const {
  if (shared_object_.empty() ||
      write_(shared_object_, AsSharedObject(read_(shared_object_).value_or(""), needed_))) {
    return "";
  }
  return "cannot write " + shared_object_;
}

// The file that -l`name` stands for; empty if there is none.
std::string SharedObjectLink::FindLibrary(std::string_view name, bool prefer_shared) const {
  std::vector<std::string> files = {"lib" + std::string(name) + ".a"};
  if (prefer_shared) files.insert(files.begin(), "lib" + std::string(name) + ".so");
  if (name.starts_with(':')) files = {std::string(name.substr(1))};
  for (const std::string& directory : directories_) {
    for (const std::string& file : files) {
      const std::string path = directory + file;
      // A directory may also have libraries of the build machine.
      if (file.ends_with(".so") ? NeededBy(path).has_value() : IsFile(path)) {
        return path;
      }
    }
  }
  return "";
}

// Returns nothing if the file is not a shared object.
std::optional<std::vector<std::string>> SharedObjectLink::NeededBy(const std::string& path) const {
  if (path.starts_with('-') || path.ends_with(".o") || path.ends_with(".a")) return std::nullopt;
  return ReadObject(read_(path).value_or("")).value_or(ObjectFile()).needed;
}

void SharedObjectLink::PrepareSharedObject(std::vector<std::string>& arguments) {
  // These concern the program.
  TakeOptions(arguments, "--dlopen");
  TakeOptions(arguments, "--export-dynamic-symbol");
  for (const char* option : {"--gc-sections", "--strip-all", "-s"}) std::erase(arguments, option);

  std::vector<std::string> kept;
  bool prefer_shared = true;
  for (std::size_t i = 0; i < arguments.size(); ++i) {
    const std::string& argument = arguments[i];
    if (argument == "-o" && i + 1 < arguments.size()) {
      shared_object_ = arguments[++i];
      continue;
    }
    if (argument == "-Bstatic" || argument == "-Bdynamic") {
      prefer_shared = argument == "-Bdynamic";
      continue;
    }
    const std::string path =
        argument.starts_with("-l") ? FindLibrary(argument.substr(2), prefer_shared) : argument;
    if (NeededBy(path)) {
      needed_.push_back(CanonicalPath(path));
    } else if (!IsInLibraries(path, libraries_)) {  // A program has one C library.
      kept.push_back(argument);
    }
  }
  kept.insert(kept.end(), {"--relocatable", "-o", shared_object_});
  arguments = std::move(kept);
}

// A program takes a shared library only if there is no archive of that name.
void SharedObjectLink::AddSharedLibraries(std::vector<std::string>& arguments) const {
  for (std::string& argument : arguments) {
    if (!argument.starts_with("-l") || !FindLibrary(argument.substr(2), false).empty()) continue;
    const std::string path = FindLibrary(argument.substr(2), true);
    if (!path.empty()) argument = path;
  }
  // Like archives, shared objects may be named more than once.
  std::vector<std::string> shared;
  const auto is_new = [&shared](const std::string& path) {
    if (std::ranges::count(shared, path) > 0) return false;
    shared.push_back(path);
    return true;
  };
  for (const std::string& input : InputFiles(arguments, libraries_)) {
    if (NeededBy(input) && !is_new(CanonicalPath(input))) {
      const auto last = std::find(arguments.rbegin(), arguments.rend(), input);
      if (last != arguments.rend()) arguments.erase(std::next(last).base());
    }
  }
  for (std::size_t i = 0; i < shared.size(); ++i) {  // NOLINT(modernize-loop-convert): it grows.
    for (const std::string& path : NeededBy(shared[i]).value_or(std::vector<std::string>())) {
      if (is_new(path)) arguments.insert(arguments.end(), {"--start-lib", path, "--end-lib"});
    }
  }
}

std::string SharedObjectLink::AddModules(std::vector<std::string>& arguments) const {
  DlopenRequest request;
  request.modules = TakeOptions(arguments, "--dlopen");
  request.exports = TakeOptions(arguments, "--export-dynamic-symbol");
  if (request.modules.empty() && request.exports.empty()) return "";
  request.inputs = InputFiles(arguments, {});
  std::string problem;
  const std::optional<DlopenModules> modules = PrepareDlopenModules(request, read_, problem);
  if (!modules) return problem;

  for (std::size_t i = 0; i < modules->objects.size(); ++i) {
    // The linker's messages show this name.
    const std::string name = std::filesystem::path(modules->paths[i]).filename();
    arguments.push_back(temporary_ / (std::to_string(i) + "-" + name));
    if (!write_(arguments.back(), modules->objects[i])) return "cannot write " + arguments.back();
  }
  const std::string source = temporary_ / "dlopen_modules.c";
  arguments.push_back(temporary_ / "dlopen_modules.o");
  std::vector<std::string> compile = configuration_.flags;
  compile.insert(compile.begin(), configuration_.clang);
  compile.insert(compile.end(), {"-w", "-I" + configuration_.runtime + "/include", "-c", source,
                                 "-o", arguments.back()});
  if (write_(source, modules->table) && Run(compile) == 0) return "";
  return "cannot compile the table of modules for dlopen";
}

}  // namespace backtab
