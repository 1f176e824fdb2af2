#include "shared_archives.h"

#include <algorithm>
#include <charconv>
#include <filesystem>
#include <iterator>
#include <set>
#include <utility>

#include "../rewrite/passes.h"
#include "archive_needs.h"
#include "ir_text.h"
#include "jobs.h"
#include "link_step.h"
#include "object_file.h"
#include "system.h"

namespace backtab {
namespace {

// The description is an object, which other tools accept, and ends with lines of KEY=VALUE.
constexpr std::string_view kDescriptionSection = "backtab.shared";
constexpr std::string_view kEmptyObject("\0asm\1\0\0\0\0\x09\x07linking\2", 19);

std::optional<std::string_view> DescriptionIn(std::string_view member) {
  const std::size_t place = member.find(kDescriptionSection);
  if (!member.starts_with(kEmptyObject) || place == std::string_view::npos) return std::nullopt;
  return member.substr(place + kDescriptionSection.size());
}

// Gives each argument of the linker a -Wl of its own, and joins -L and -l with their values.
std::vector<std::string> InOneSpelling(const std::vector<std::string>& arguments) {
  std::vector<std::string> words;
  for (std::size_t i = 0; i < arguments.size(); ++i) {
    std::string word = arguments[i];
    if (word == "-Xlinker") word = "-Wl,";
    if ((word == "-Wl," || word == "-L" || word == "-l") && ++i < arguments.size())
      word += arguments[i];
    for (std::size_t comma = 0;
         word.starts_with("-Wl,") && (comma = word.find(',', 4)) != std::string::npos;
         word.erase(4, comma - 3)) {
      words.push_back(word.substr(0, comma));
    }
    words.push_back(word);
  }
  return words;
}

std::string WithoutWl(const std::string& word) {
  return word.substr(word.starts_with("-Wl,") ? 4 : 0);
}

// The options of wasm-ld that a library cannot mean for itself alone.
bool IsForWholeProgram(std::string_view option) {
  for (const std::string_view known :
       {"-zstack-size=", "--initial-memory=", "--initial-heap=", "--max-memory=", "--global-base=",
        "--no-growable-memory", "--undefined=", "--dlopen=", "--export-dynamic-symbol=",
        "--export=", "--export-if-defined=", "--export-table", "--growable-table",
        "--allow-multiple-definition", "--no-gc-sections", "--keep-section="}) {
    if (known.ends_with('=') ? option.starts_with(known) : option == known) return true;
  }
  return false;
}

// The driver's own options.
bool IsSwitchOfLink(std::string_view option) {
  PassSwitches ignored;
  return ParsePassSwitch(option, ignored) || option == "-fprocesses" ||
         option == "-fno-processes" || option == "-fglibc-behavior" || option == "--plain-exit" ||
         option == "--no-component";
}

// Follows a command line, and finds the files that it names.
class LibrarySearch {
 public:
  LibrarySearch(const std::vector<std::string>& arguments, const std::string& prefix) {
    for (const std::string& word : InOneSpelling(arguments)) {
      if (WithoutWl(word).starts_with("-L")) directories_.push_back(WithoutWl(word).substr(2));
    }
    directories_.push_back(prefix + "/lib");
  }

  // The file that the next word stands for; empty if there is none.
  std::string Next(const std::string& word) {
    if (word == "-static" || word == "-Bstatic" || word == "-Bdynamic")
      takes_twins_ = word == "-Bdynamic";
    if (!word.starts_with("-l")) return !word.starts_with('-') && IsFile(word) ? word : "";
    for (const std::string& directory : directories_) {
      const std::string stem = directory + "/lib" + word.substr(2);
      if (takes_twins_ && IsSharedArchive(ReadFile(stem + ".so").value_or(""))) return stem + ".so";
      std::string path = word[2] == ':' ? directory + "/" + word.substr(3) : stem + ".a";
      if (IsFile(path)) return path;
    }
    return "";
  }

 private:
  std::vector<std::string> directories_;
  bool takes_twins_ = true;
};

// The members and the description of an archive that is being made.
struct SharedArchiveParts {
  // Returns false if the file is neither an object nor a library.
  bool AddFile(const std::string& path, bool is_whole) {
    std::string content = ReadFile(path).value_or("");
    const std::optional<ObjectFile> object = ReadObject(content);
    const bool is_archive = content.starts_with("!<");
    if (!is_archive && !object && !IsBitcode(content)) return false;
    const std::string real_path = RealPath(path).value_or(path);
    if (!seen.emplace(real_path, is_whole).second) return true;
    if (IsSharedArchive(content)) {
      lines += "needed=" + real_path + "\n";
    } else if (is_archive) {
      std::ranges::move(ReadMembers(path, ReadFile), std::back_inserter(is_whole ? whole : others));
      if (!ReadArchiveNeeds(path).empty()) {
        AddOption("-Xlinker");
        AddOption(kNeedsOfOption + ("=" + real_path));
      }
    } else if (object && object->needed) {
      AddOption(real_path);
    } else {
      own.push_back({BaseName(path), std::move(content)});
    }
    return true;
  }

  void AddOption(const std::string& option) { lines += "option=" + option + "\n"; }

  // CMake mixes a library's own link options, most of which only suit ELF, with those of its
  // private dependencies.
  void AddLinkOption(const std::string& previous, std::string word) {
    if (previous == "-u") word = "--undefined=" + word;
    if (word.size() > 2 && word.starts_with("-u") && !word.starts_with("-un"))
      word = "--undefined=" + word.substr(2);
    if (previous == "-z") word = "-z" + word;
    if (previous == "-wrap" || previous == "--wrap" ||
        (!IsForWholeProgram(previous) && IsForWholeProgram(previous + "=")))
      word = previous + "=" + word;
    // It may be the library's own option, for a symbol that this target lacks.
    if (word.starts_with("--export=")) word.insert(word.find('='), "-if-defined");
    if (word.starts_with("--wrap=") || word.starts_with("-wrap="))
      lines += word.substr(word.find('w')) + "\n";
    if (word.starts_with("-fsanitize=") || word.starts_with("-L")) AddOption(word);
    if (IsForWholeProgram(word)) lines += "default=-Wl," + word + "\n";
    if (IsSwitchOfLink(word)) lines += "default=" + word + "\n";
  }

  std::string Join() {
    std::vector<ArchiveMember> members = {{"shared-library.o", std::string(kEmptyObject)}};
    AppendCustomSection(members[0].content, kDescriptionSection,
                        "own=" + std::to_string(own.size()) +
                            "\nwhole=" + std::to_string(own.size() + whole.size()) + "\n" + lines);
    for (auto* part : {&own, &whole, &others})
      std::ranges::move(*part, std::back_inserter(members));
    return MakeArchive(members);
  }

  std::vector<ArchiveMember> own, whole, others;
  std::set<std::pair<std::string, bool>> seen;
  std::string lines;
};

// An installed library is beside those that it needs, and its build directory may be gone.
std::string FindNeeded(const std::string& recorded, const std::string& user,
                       LibrarySearch& search) {
  const std::string beside = std::filesystem::path(user).replace_filename(BaseName(recorded));
  for (const std::string& path : {beside, recorded, search.Next("-l:" + BaseName(recorded))}) {
    if (IsSharedArchive(ReadFile(path).value_or(""))) return path;
  }
  return recorded;  // The compiler reports that it is missing.
}

}  // namespace

bool IsSharedArchive(std::string_view content) {
  return DescriptionIn(FirstMember(content)).has_value();
}

std::optional<SharedArchive> ReadSharedArchive(const std::string& path) {
  if (path.ends_with(".o") || path.ends_with(".rlib") || !IsFile(path)) return std::nullopt;
  const std::string content = ReadFile(path).value_or("");
  const std::optional<std::string_view> description = DescriptionIn(FirstMember(content));
  if (!description) return std::nullopt;
  SharedArchive archive;
  archive.members = ReadMembers(path, [&](const std::string&) { return std::optional(content); });
  archive.members.erase(archive.members.begin());
  for (std::string_view text = *description; !text.empty();) {
    const std::string_view line = TakeTextLine(text);
    const std::string_view value = line.substr(line.find('=') + 1);
    std::size_t count = 0;
    std::from_chars(value.data(), value.data() + value.size(), count);
    if (line.starts_with("own=")) archive.own_end = std::min(count, archive.members.size());
    if (line.starts_with("whole=")) archive.whole_end = std::min(count, archive.members.size());
    if (line.starts_with("needed=")) archive.needed.emplace_back(value);
    if (line.starts_with("option=")) archive.options.emplace_back(value);
    if (line.starts_with("default=")) archive.defaults.emplace_back(value);
    if (line.starts_with("wrap=")) archive.wrapped.emplace_back(value);
  }
  return archive;
}

std::string WriteSharedArchive(const std::vector<std::string>& arguments, const std::string& prefix,
                               const std::vector<std::string>& libraries) {
  if (arguments.empty()) return std::string(kSharedArchiveOption) + " needs the name of a file";
  LibrarySearch search(arguments, prefix);
  SharedArchiveParts parts;
  bool passes_on = false;
  bool is_whole = false;
  std::string previous;
  for (const std::string& argument : InOneSpelling({arguments.begin() + 1, arguments.end()})) {
    const std::string word = WithoutWl(argument);
    const std::string path = search.Next(word);
    if (word == "--") {
      passes_on = true;
    } else if (path.empty() && (word.ends_with("-whole-archive") || word == "--pop-state")) {
      is_whole = word == "--whole-archive" || word == "-whole-archive";
    } else if (!path.empty() && IsInLibraries(path, libraries)) {
      // The program may be linked by a toolchain in another place.
      parts.AddOption("-L" + std::filesystem::path(path).parent_path().string());
      parts.AddOption("-l:" + BaseName(path));
    } else if (path.empty() || !parts.AddFile(path, is_whole)) {
      if (passes_on) {
        parts.AddOption(argument);
      } else {
        parts.AddLinkOption(previous, word);
      }
    }
    previous = word;
  }
  return WriteFile(arguments[0], parts.Join()) ? "" : "cannot write " + arguments[0];
}

std::vector<std::string> WithNeededLibraries(std::vector<std::string> arguments,
                                             const std::string& prefix) {
  LibrarySearch search(arguments, prefix);
  std::vector<std::pair<std::string, SharedArchive>> libraries;
  // As for the dynamic linker, the name of its file identifies a library that another one needs.
  std::set<std::string> names;
  const auto add = [&](const std::string& path) {
    std::optional<SharedArchive> library = ReadSharedArchive(path);
    if (!library) return false;
    library->members.clear();
    names.insert(BaseName(path));
    libraries.emplace_back(path, std::move(*library));
    return true;
  };
  std::set<std::string> seen;
  const auto follow = [&](const std::string& argument) {
    seen.insert(argument);
    const std::string word = WithoutWl(argument);
    const std::string path =
        search.Next(word.starts_with("--dlopen=") ? word.substr(word.rfind('=') + 1) : word);
    if (add(path) && argument.starts_with("-l"))
      std::ranges::replace(arguments, argument, "-l:" + BaseName(path));
  };
  std::ranges::for_each(InOneSpelling(arguments), follow);
  if (libraries.empty()) return arguments;
  std::vector<std::string> added = {"-x", "none", "-Wl,--no-whole-archive"};
  // NOLINTNEXTLINE(modernize-loop-convert): it grows.
  for (std::size_t i = 0; i < libraries.size(); ++i) {
    const auto [path, library] = libraries[i];
    added.insert(added.end(), library.options.begin(), library.options.end());
    for (const std::string& option : library.defaults) {
      if (seen.contains(option)) continue;
      arguments.insert(arguments.begin(), option);
      follow(option);
    }
    for (const std::string& recorded : library.needed) {
      if (!names.contains(BaseName(recorded)))
        add(added.emplace_back(FindNeeded(recorded, path, search)));
    }
  }
  arguments.insert(std::ranges::find(arguments, "--"), added.begin(), added.end());
  return arguments;
}

}  // namespace backtab
