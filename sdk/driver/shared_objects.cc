#include "shared_objects.h"

#include <algorithm>
#include <utility>

#include "archive_needs.h"
#include "dlopen_modules.h"
#include "jobs.h"
#include "link_step.h"
#include "lto_check.h"
#include "object_file.h"
#include "shared_archives.h"
#include "system.h"

namespace backtab {
namespace {

constexpr const char* kInitializerObject = "shared_libraries.o";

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
  const auto has = [&](const char* option) { return std::ranges::count(arguments, option) > 0; };
  const bool is_partial = has("--shared") || has("-r") || has("--relocatable");
  if (is_partial) {
    for (const LinkerInput& input : LinkerInputs(arguments, libraries_)) {
      if (!input.is_whole) continue;
      const std::string own = WithoutStaticLibraries(input.path);
      if (!own.empty()) arguments[input.argument] = own;
    }
    AddLandingPadContext(arguments);
  }
  if (std::erase(arguments, "--shared") > 0) {
    PrepareSharedObject(arguments);
    return "";
  }
  AddSharedLibraries(arguments);
  std::string problem = AddModules(arguments);
  if (is_partial || !problem.empty()) return problem;
  AddNeededArchives(arguments);
  return AddSharedArchives(arguments);
}

std::vector<std::string> SharedObjectLink::LeaveOutBrokenMembers(
    const std::function<bool(const std::string& messages)>& links) {
  std::vector<std::string> members;
  for (const LibraryConstructor& constructor : constructors_) {
    if (std::ranges::count(members, constructor.member) == 0) members.push_back(constructor.member);
  }
  const std::string messages = temporary_ / "other-messages";
  if (members.empty() || !Require(members, false) || !links(messages)) return {};
  std::vector<std::string> warnings;
  for (std::vector<std::span<const std::string>> pending = {members}; !pending.empty();) {
    const std::span<const std::string> some = pending.back();
    pending.pop_back();
    if (Require(some, true) && links(messages)) continue;
    if (!Require(some, false)) return {};
    if (some.size() == 1) {
      warnings.push_back("the constructors of " + some[0] + " cannot be linked (" +
                         FirstLinkerError(read_(messages).value_or("")) +
                         "), so they do not run; fix that, or remove the file");
    } else {
      pending.insert(pending.end(), {some.subspan(some.size() / 2), some.first(some.size() / 2)});
    }
  }
  return warnings;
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
  if (path.starts_with('-') || path.ends_with(".o") || path.ends_with(".a") ||
      path.ends_with(".rlib")) {
    return std::nullopt;
  }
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
    } else if (!IsInLibraries(path, libraries_) || path.ends_with("/glibc_mark.o")) {
      // A program has one C library, so that is left out.
      kept.push_back(argument);
      // The program links what that needs, since other shared objects may need it too.
      if (!ReadArchiveNeeds(path).empty()) needed_.push_back(CanonicalPath(path));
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
      if (!path.ends_with(".a") && is_new(path))
        arguments.insert(arguments.end(), {"--start-lib", path, "--end-lib"});
    }
  }
}

void SharedObjectLink::AddNeededArchives(std::vector<std::string>& arguments) const {
  const std::vector<std::string> inputs = InputFiles(arguments, libraries_);
  // Shared archives and shared objects contain members of these.
  std::vector<std::string> copied = TakeOptions(arguments, kNeedsOfOption);
  for (const std::vector<std::string>* files : {&inputs, &modules_}) {
    for (const std::string& file : *files) {
      for (const std::string& path : NeededBy(file).value_or(std::vector<std::string>()))
        if (path.ends_with(".a")) copied.push_back(path);
    }
  }
  std::vector<std::string> users = inputs;
  // A library may have been built with another prefix.
  for (const std::string& path : copied)
    users.push_back(IsFile(path) ? path : FindLibrary(":" + BaseName(path), false));
  // An archive in another prefix needs its own neighbors, not those of the default prefix.
  std::vector<std::string> directories = directories_;
  std::erase_if(directories, [this](const std::string& directory) {
    return directory == configuration_.prefix + "/lib/" || IsInLibraries(directory, libraries_);
  });
  const std::vector<std::string> missing = MissingArchives(users, inputs, directories);
  if (!missing.empty()) arguments.emplace_back("--no-whole-archive");
  arguments.insert(arguments.end(), missing.begin(), missing.end());
}

// Returns the path of a shared archive's copy for --whole-archive; empty for any other file.
std::string SharedObjectLink::WithoutStaticLibraries(const std::string& path) {
  const std::optional<SharedArchive> archive = ReadSharedArchive(path);
  if (!archive) return "";
  std::string copy = temporary_ / ("own" + std::to_string(++copies_) + "-" + BaseName(path));
  // The linker reports a file that could not be written.
  write_(copy, MakeArchive(std::span(archive->members).first(archive->whole_end)));
  return copy;
}

std::string SharedObjectLink::AddSharedArchives(std::vector<std::string>& arguments) {
  std::string problem;
  constructors_ = EditSharedArchives(arguments, configuration_, libraries_, temporary_, problem);
  if (constructors_.empty() || !problem.empty()) return problem;
  // The linker takes it last, when it has resolved the symbols that the program uses.
  arguments.insert(arguments.end(), {"--start-lib", temporary_ / kInitializerObject, "--end-lib",
                                     std::string("--undefined=") + kLibraryInitializer});
  return Require({}, true) ? "" : "cannot compile the list of the libraries' constructors";
}

// Changes whether the constructors of `members` are required, and compiles the list of all.
bool SharedObjectLink::Require(std::span<const std::string> members, bool is_required) {
  for (LibraryConstructor& constructor : constructors_) {
    if (std::ranges::count(members, constructor.member) > 0) constructor.is_required = is_required;
  }
  return CompileGenerated(temporary_ / kInitializerObject, LibraryInitializerSource(constructors_));
}

// Returns a value of --dlopen, with a shared object in the place of a shared archive.
std::string SharedObjectLink::AsModule(const std::string& option,
                                       const std::vector<std::string>& arguments) {
  const std::string path = option.substr(option.find('=') + 1);
  const std::string own = WithoutStaticLibraries(path);
  if (own.empty()) return option;
  const std::string module = own + ".so";
  std::vector<std::string> command = {configuration_.linker, "--relocatable"};
  for (std::size_t i = 1; i < arguments.size(); ++i) {
    if (arguments[i - 1] == "-mllvm") command.insert(command.end(), {"-mllvm", arguments[i]});
  }
  command.insert(command.end(), {"--whole-archive", own, "--no-whole-archive", path, "-o", module});
  AddLandingPadContext(command);
  const std::string messages = temporary_ / "module-messages";
  const int status = HasBitcode({path})
                         ? CheckedLinker(configuration_, temporary_, Run).Link(command, messages)
                         : Run(command, messages);
  PrintError(read_(messages).value_or(""));
  if (status != 0 || !write_(module, AsSharedObject(read_(module).value_or(""), {}))) return option;
  return option.substr(0, option.find('=')) + "=" + module;
}

// Code that catches exceptions uses a thread-local variable of libunwind, which wasm-ld cannot
// leave undefined in a partial link. In the program, the real one replaces this.
void SharedObjectLink::AddLandingPadContext(std::vector<std::string>& arguments) const {
  const std::string object = temporary_ / "landing_pad_context.o";
  if (CompileGenerated(object, "__attribute__((weak)) __thread void *__wasm_lpad_context[3];"))
    arguments.insert(arguments.end(), {"--start-lib", object, "--end-lib"});
}

bool SharedObjectLink::CompileGenerated(const std::string& object, std::string_view source) const {
  const std::string path = std::filesystem::path(object).replace_extension(".c");
  std::vector<std::string> compile = configuration_.flags;
  compile.insert(compile.begin(), configuration_.clang);
  compile.insert(compile.end(),
                 {"-w", "-I" + configuration_.runtime + "/include", "-c", path, "-o", object});
  return write_(path, source) && Run(compile) == 0;
}

std::string SharedObjectLink::AddModules(std::vector<std::string>& arguments) {
  DlopenRequest request;
  request.modules = TakeOptions(arguments, "--dlopen");
  request.exports = TakeOptions(arguments, "--export-dynamic-symbol");
  if (request.modules.empty() && request.exports.empty()) return "";
  for (std::string& module : request.modules) module = AsModule(module, arguments);
  request.inputs = InputFiles(arguments, {});
  std::string problem;
  const std::optional<DlopenModules> modules = PrepareDlopenModules(request, read_, problem);
  if (!modules) return problem;
  modules_ = modules->paths;

  for (std::size_t i = 0; i < modules->objects.size(); ++i) {
    // The linker's messages show this name.
    const std::string name = std::filesystem::path(modules->paths[i]).filename();
    arguments.push_back(temporary_ / (std::to_string(i) + "-" + name));
    if (!write_(arguments.back(), modules->objects[i])) return "cannot write " + arguments.back();
  }
  arguments.push_back(temporary_ / "dlopen_modules.o");
  if (CompileGenerated(arguments.back(), modules->table)) return "";
  return "cannot compile the table of modules for dlopen";
}

}  // namespace backtab
