#include "shared_archive_link.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <utility>

#include "bitcode_symbols.h"
#include "clang_arguments.h"
#include "compile_steps.h"
#include "jobs.h"
#include "link_step.h"
#include "object_file.h"
#include "shared_archives.h"
#include "system.h"

namespace backtab {
namespace {

bool IsStrongDefinition(const ObjectSymbol& symbol) {
  return symbol.IsDefinition() && (symbol.flags & ObjectSymbol::kWeak) == 0;
}

// clang names main after its parameters.
std::string NameInSource(const std::string& name) {
  const bool is_main =
      name == "__main_void" || name == "__main_argc_argv" || name == "__original_main";
  return is_main ? "main" : name;
}

class SharedArchiveEditor {
 public:
  SharedArchiveEditor(std::vector<std::string>& arguments, const Configuration& configuration,
                      std::string directory, std::string& problem)
      : arguments_(arguments),
        configuration_(configuration),
        directory_(std::move(directory)),
        problem_(problem) {}

  std::vector<LibraryConstructor> Edit(const std::vector<std::string>& libraries) {
    std::map<std::string, std::size_t> positions;
    for (const LinkerInput& input : LinkerInputs(arguments_, libraries)) {
      const auto [entry, is_new] =
          positions.emplace(RealPath(input.path).value_or(input.path), files_.size());
      if (is_new) AddFile(input.path);
      files_[entry->second].uses.push_back(input);
    }
    if (std::ranges::none_of(files_, &File::is_shared)) return {};
    for (File& file : files_) ListSymbols(file);
    for (File& file : files_) SettleDuplicates(file);
    // A shared object contains what it uses of archives, so it can be first.
    for (std::size_t i = files_.size(); i-- > 0;) {
      if (files_[i].is_shared_object) AddConstructors(files_[i]);
    }
    for (std::size_t i = files_.size(); i-- > 0;) AddConstructors(files_[i]);
    for (File& file : files_) WriteCopy(file);
    for (const auto& [position, words] : replacements_) {
      const auto next =
          arguments_.erase(arguments_.begin() + static_cast<std::ptrdiff_t>(position));
      arguments_.insert(next, words.begin(), words.end());
    }
    return std::move(constructors_);
  }

 private:
  struct Member {
    std::vector<ObjectSymbol> symbols;
    bool has_constructors = false;
    // Flags to add to its definitions, by name.
    std::map<std::string, std::uint64_t> flags;
    // The start of its constructors' new names; empty if they stay as they are.
    std::string prefix;
  };

  // An input of the linker. Only a shared archive has members of its "own".
  struct File {
    std::string path;
    std::string number;
    std::vector<LinkerInput> uses;
    bool is_shared = false;
    bool is_shared_object = false;  // made with -shared
    bool is_initialized = false;
    SharedArchive archive;
    std::vector<Member> members;
    std::set<std::string> renamed;
    std::unordered_set<std::string> weak_definitions;
    std::map<std::string, std::string> wrapped;

    // The symbol that a reference leads to under the library's --wrap.
    std::string Target(const std::string& name) const {
      return wrapped.contains(name) ? wrapped.at(name) : name;
    }
  };

  struct Definition {
    const File* file;
    const Member* member;
    bool is_own;
    bool is_hidden;
  };

  void AddFile(const std::string& path) {
    File& file = files_.emplace_back();
    file.path = path;
    file.number = std::to_string(files_.size());
    if (std::optional<SharedArchive> archive = ReadSharedArchive(path)) {
      file.is_shared = true;
      file.archive = std::move(*archive);
      for (const std::string& name : file.archive.wrapped) {
        // With the same option for the program, the linker does this.
        const auto wraps = [&](const std::string& word, const std::string& next) {
          return word.ends_with("-wrap=" + name) || (word.ends_with("-wrap") && next == name);
        };
        if (std::ranges::adjacent_find(arguments_, wraps) != arguments_.end()) continue;
        file.wrapped["__real_" + name] = name;
        file.wrapped[name] = "__wrap_" + name;
      }
      ReadSymbols(file);
      DropSpareCopies(file);
    }
  }

  // Many libraries may contain the same large static one.
  void DropSpareCopies(File& file) {
    const std::set<std::size_t> linked = LinkedMembers(file);
    std::size_t kept = 0;
    for (std::size_t i = 0; i < file.members.size(); ++i) {
      if (linked.contains(i) || file.members[i].has_constructors ||
          spare_members_.insert(file.archive.members[i].content).second) {
        std::swap(file.members[kept], file.members[i]);
        std::swap(file.archive.members[kept++], file.archive.members[i]);
      }
    }
    file.members.resize(kept);
    file.archive.members.resize(kept);
  }

  static void ReadSymbols(File& file) {
    if (!file.is_shared) file.archive.members = ReadMembers(file.path, ReadFile);
    file.members.resize(file.archive.members.size());
    for (std::size_t i = 0; i < file.members.size(); ++i) {
      const std::string& content = file.archive.members[i].content;
      Member& member = file.members[i];
      ObjectFile object = ReadObject(content).value_or(ObjectFile());
      member.symbols = IsBitcode(content) ? BitcodeSymbols(content) : std::move(object.symbols);
      member.has_constructors = !object.constructors.empty();
      if (object.needed && file.archive.members[i].name == file.path) file.is_shared_object = true;
      for (const ObjectSymbol& symbol : member.symbols) {
        if (symbol.name == "llvm.global_ctors" || symbol.name == "llvm.global_dtors")
          member.has_constructors = true;
      }
    }
  }

  void ListSymbols(File& file) {
    if (!file.is_shared) ReadSymbols(file);
    for (std::size_t i = 0; i < file.members.size(); ++i) {
      const Member& member = file.members[i];
      const bool is_own = i < file.archive.own_end;
      for (const ObjectSymbol& symbol : member.symbols) {
        const bool is_weak = (symbol.flags & ObjectSymbol::kWeak) != 0;
        if (symbol.IsReference()) {
          if (is_weak) weak_references_.insert(symbol.name);
          if (symbol.name.starts_with("__start_")) sections_.insert(symbol.name.substr(8));
        } else if (file.is_shared_object) {
          in_shared_objects_.insert(symbol.name);
        } else if (is_own && is_weak) {
          file.weak_definitions.insert(symbol.name);
        }
        if (!IsStrongDefinition(symbol)) continue;
        definitions_[NameInSource(symbol.name)].push_back(
            {&file, &member, is_own, is_own && (symbol.flags & ObjectSymbol::kHidden) != 0});
      }
    }
  }

  // The program's definition of a symbol wins, or else that of the first library.
  void SettleDuplicates(File& file) {
    for (Member& member : std::span(file.members).first(file.archive.own_end)) {
      for (const ObjectSymbol& symbol : member.symbols) {
        if (!IsStrongDefinition(symbol)) continue;
        const std::string name = NameInSource(symbol.name);
        const std::vector<Definition>& all = definitions_[name];
        const auto is_visible_elsewhere = [&](const Definition& other) {
          return other.file != &file && !other.is_hidden;
        };
        const bool is_first = all[0].member == &member;
        if (name == "main") {
          if (!is_first) member.flags[symbol.name] = ObjectSymbol::kLocal;
        } else if ((symbol.flags & ObjectSymbol::kHidden) != 0 &&
                   (all[0].file != &file || std::ranges::any_of(all, is_visible_elsewhere))) {
          file.renamed.insert(name);
        } else if (!is_first || !std::ranges::all_of(all, &Definition::is_own)) {
          member.flags[name] = ObjectSymbol::kWeak;
          // A weak definition would keep the linker from searching the earlier archives.
          if (!is_first) arguments_.push_back("--undefined=" + name);
        }
      }
    }
  }

  // The members that a real shared library would consist of.
  static std::set<std::size_t> LinkedMembers(const File& file) {
    std::unordered_map<std::string_view, std::size_t> definers;
    std::vector<std::size_t> pending;
    for (std::size_t i = 0; i < file.members.size(); ++i) {
      if (i < file.archive.whole_end || file.is_shared_object) pending.push_back(i);
      for (const ObjectSymbol& symbol : file.members[i].symbols) {
        if (symbol.IsDefinition()) definers.emplace(symbol.name, i);
      }
    }
    for (const std::string& option : file.archive.defaults) {
      const auto definer = definers.find(option.substr(option.find('=') + 1));
      if (option.starts_with("-Wl,--undefined=") && definer != definers.end())
        pending.push_back(definer->second);
    }
    std::set<std::size_t> linked(pending.begin(), pending.end());
    while (!pending.empty()) {
      const Member& member = file.members[pending.back()];
      pending.pop_back();
      for (const ObjectSymbol& symbol : member.symbols) {
        if (!symbol.IsReference() || (symbol.flags & ObjectSymbol::kWeak) != 0) continue;
        const auto definer = definers.find(file.Target(symbol.name));
        if (definer != definers.end() && linked.insert(definer->second).second)
          pending.push_back(definer->second);
      }
    }
    return linked;
  }

  // Whether -shared has copied a member with constructors, which must not run twice.
  bool IsInSharedObject(const ObjectFile& object) const {
    const auto is_missing = [&](const ObjectSymbol& symbol) {
      return IsStrongDefinition(symbol) && !in_shared_objects_.contains(symbol.name);
    };
    return !object.constructors.empty() &&
           in_shared_objects_.contains(object.symbols[object.constructors.back()].name) &&
           std::ranges::any_of(object.symbols, IsStrongDefinition) &&
           std::ranges::none_of(object.symbols, is_missing);
  }

  // A symbol that the program may use although the linker would not take its member for it.
  std::optional<ObjectSymbol> OverlookedSymbol(const File& file, std::size_t index) {
    if (index >= file.archive.own_end) return std::nullopt;
    const ArchiveMember& stored = file.archive.members[index];
    const bool names_section = std::ranges::any_of(sections_, [&](const std::string& name) {
      return stored.content.find(name) != std::string::npos;
    });
    const auto is_overlooked = [&](const ObjectSymbol& symbol) {
      if (names_section && symbol.kind == ObjectSymbol::kDataSymbol && !symbol.IsReference() &&
          (symbol.flags & ObjectSymbol::kUsed) != 0) {
        return true;
      }
      return IsStrongDefinition(symbol) && !file.members[index].flags.contains(symbol.name) &&
             (weak_references_.contains(symbol.name) ||
              file.weak_definitions.contains(symbol.name));
    };
    if (!names_section && std::ranges::none_of(file.members[index].symbols, is_overlooked))
      return std::nullopt;
    const ObjectFile object = ReadObject(Compiled(stored)).value_or(ObjectFile());
    const auto found = std::ranges::find_if(object.symbols, is_overlooked);
    return found == object.symbols.end() ? std::nullopt : std::optional(*found);
  }

  // Lists a library's constructors, after those of the libraries that it needs.
  void AddConstructors(File& file) {
    if ((!file.is_shared && !file.is_shared_object) || std::exchange(file.is_initialized, true))
      return;
    for (const std::string& needed : file.archive.needed) {
      for (File& other : files_) {
        if (BaseName(other.path) == BaseName(needed)) AddConstructors(other);
      }
    }
    std::multimap<std::uint64_t, LibraryConstructor> by_priority;
    for (const std::size_t i : LinkedMembers(file)) {
      if (!file.members[i].has_constructors) continue;
      const ArchiveMember& member = file.archive.members[i];
      const std::string prefix = "__init_" + file.number + "_" + std::to_string(i) + "_";
      if (i < file.archive.own_end) {
        file.members[i].prefix = prefix;
      } else if (!static_prefixes_.emplace(member.content, prefix).second) {
        continue;
      }
      const ObjectFile object = ReadObject(Compiled(member)).value_or(ObjectFile());
      const bool is_required = file.is_shared_object || !IsInSharedObject(object);
      for (std::size_t j = 0; j < object.priorities.size(); ++j) {
        by_priority.insert(
            {object.priorities[j],
             {prefix + std::to_string(j), file.path + "(" + member.name + ")", is_required}});
      }
    }
    for (const auto& [priority, constructor] : by_priority) constructors_.push_back(constructor);
  }

  // Bitcode cannot be edited, so such a member takes no part in link-time optimization.
  const std::string& Compiled(const ArchiveMember& member) {
    if (!IsBitcode(member.content)) return member.content;
    std::string& object = compiled_[member.content];
    if (!object.empty()) return object;
    const std::string path = directory_ + "/member";
    if (!WriteFile(path, member.content) ||
        CompileInSteps(JobForIr(configuration_, path, path + ".o"), {}, directory_, Run).status !=
            0) {
      problem_ = "cannot compile " + member.name + "; build its library without -flto";
    }
    object = ReadFile(path + ".o").value_or("");
    return object;
  }

  // Returns whether the member has changed.
  bool EditMember(File& file, std::size_t index) {
    Member& member = file.members[index];
    ArchiveMember& stored = file.archive.members[index];
    const bool is_own = index < file.archive.own_end;
    if (!is_own && member.has_constructors && static_prefixes_.contains(stored.content))
      member.prefix = static_prefixes_[stored.content];
    const auto is_renamed = [&](const ObjectSymbol& symbol) {
      return (symbol.IsReference() || (is_own && symbol.IsDefinition())) &&
             file.renamed.contains(symbol.name);
    };
    const auto is_wrapped = [&](const ObjectSymbol& symbol) {
      return symbol.IsReference() && file.wrapped.contains(symbol.name);
    };
    std::optional<ObjectSymbol> overlooked = OverlookedSymbol(file, index);
    if (member.prefix.empty() && member.flags.empty() && !overlooked &&
        (member.has_constructors || (std::ranges::none_of(member.symbols, is_renamed) &&
                                     std::ranges::none_of(member.symbols, is_wrapped)))) {
      return false;
    }
    const std::string& content = Compiled(stored);
    std::optional<ObjectFile> object = ReadObject(content);
    if (!object) return false;
    for (ObjectSymbol& symbol : object->symbols) {
      if (is_wrapped(symbol)) {
        symbol.name = file.Target(symbol.name);
        symbol.flags |= ObjectSymbol::kExplicitName;
      }
      if (is_renamed(symbol)) {
        symbol.name += ".lib" + file.number;
        if (symbol.IsReference()) symbol.flags |= ObjectSymbol::kExplicitName;
      } else if (IsStrongDefinition(symbol) && member.flags.contains(symbol.name)) {
        symbol.flags |= member.flags[symbol.name];
      }
    }
    for (std::size_t i = 0; i < object->constructors.size(); ++i) {
      ObjectSymbol alias = object->symbols[object->constructors[i]];
      alias.name = member.prefix + std::to_string(i);
      alias.flags = ObjectSymbol::kWeak;
      object->symbols.push_back(std::move(alias));
    }
    if (overlooked) {
      overlooked->name = "__take_" + file.number + "_" + std::to_string(index);
      overlooked->flags &= ObjectSymbol::kUsed | ObjectSymbol::kThreadLocal;
      overlooked->flags |= ObjectSymbol::kWeak;
      object->symbols.push_back(*overlooked);
      arguments_.push_back("--undefined=" + overlooked->name);
    }
    stored.content = WithSymbols(content, object->symbols);
    return true;
  }

  void WriteCopy(File& file) {
    bool differs = false;
    for (std::size_t i = 0; i < file.members.size(); ++i) differs |= EditMember(file, i);
    const bool is_split = file.is_shared && std::ranges::any_of(file.uses, &LinkerInput::is_whole);
    if (!differs && !is_split) return;
    // The linker's messages show the name.
    const std::string path = directory_ + "/copy" + file.number + "-" + BaseName(file.path);
    const std::span<const ArchiveMember> members = file.archive.members;
    const bool is_archive = file.is_shared || ReadFile(file.path).value_or("").starts_with("!<");
    Write(path, is_archive ? MakeArchive(members) : members[0].content);
    for (const LinkerInput& use : file.uses) replacements_[use.argument] = {path};
    if (!is_split) return;
    // --whole-archive does not apply to the static libraries inside.
    Write(path + ".own", MakeArchive(members.first(file.archive.own_end)));
    for (const LinkerInput& use : file.uses) replacements_[use.argument] = {};
    replacements_[file.uses[0].argument] = {
        "--whole-archive", path + ".own", "--no-whole-archive", path,
        file.uses[0].is_whole ? "--whole-archive" : "--no-whole-archive"};
  }

  void Write(const std::string& path, std::string_view content) {
    if (!WriteFile(path, content)) problem_ = "cannot write " + path;
  }

  std::vector<std::string>& arguments_;
  const Configuration& configuration_;
  const std::string directory_;
  std::string& problem_;
  std::vector<File> files_;
  // In the order of the command line.
  std::unordered_map<std::string, std::vector<Definition>> definitions_;
  // Member::prefix by content. All copies of a static library get the same edits, so that the
  // linker takes only one of them.
  std::unordered_map<std::string, std::string> static_prefixes_;
  std::unordered_map<std::string, std::string> compiled_;
  // The contents of static libraries' members that their shared one does not use.
  std::unordered_set<std::string> spare_members_;
  std::unordered_set<std::string> weak_references_;
  std::unordered_set<std::string> in_shared_objects_;
  // Those that some code walks through, from __start_NAME on.
  std::set<std::string> sections_;
  std::vector<LibraryConstructor> constructors_;
  // By position among the arguments, the last first.
  std::map<std::size_t, std::vector<std::string>, std::greater<>> replacements_;
};

}  // namespace

std::vector<LibraryConstructor> EditSharedArchives(std::vector<std::string>& arguments,
                                                   const Configuration& configuration,
                                                   const std::vector<std::string>& libraries,
                                                   const std::string& directory,
                                                   std::string& problem) {
  return SharedArchiveEditor(arguments, configuration, directory, problem).Edit(libraries);
}

std::string LibraryInitializerSource(const std::vector<LibraryConstructor>& constructors) {
  std::string declarations;
  std::string calls;
  for (const LibraryConstructor& constructor : constructors) {
    if (!constructor.is_required) {
      declarations += "__attribute__((weak)) ";
      calls += "if (" + constructor.function + ") ";
    }
    declarations += "void " + constructor.function + "(void);\n";
    calls += constructor.function + "();\n";
  }
  // The C and C++ libraries have the priorities up to 100.
  return declarations + "__attribute__((used, constructor(101))) void " + kLibraryInitializer +
         "(void) {\n" + calls + "}\n";
}

}  // namespace backtab
