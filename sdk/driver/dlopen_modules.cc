#include "dlopen_modules.h"

#include <fnmatch.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <set>
#include <utility>

#include "object_file.h"
#include "system.h"

namespace backtab {
namespace {

using Definitions = std::map<std::string, ObjectSymbol>;

// Whether all modules share one copy, as with g++: type information, and the static variables of
// templates and inline functions. Virtual tables point to a module's own functions.
bool IsUniqueInProgram(const ObjectSymbol& symbol) {
  const std::string_view name = symbol.name;
  if (name.starts_with("_ZTI") || name.starts_with("_ZTS")) return true;
  if (name == "__wasm_lpad_context") return true;  // See shared_objects.cc.
  return symbol.kind == ObjectSymbol::kDataSymbol && (symbol.flags & ObjectSymbol::kWeak) != 0 &&
         name.starts_with("_Z") && !name.starts_with("_ZTV") && !name.starts_with("_ZTT") &&
         !name.starts_with("_ZTC");
}

std::string StringLiteral(std::string_view text) {
  std::string literal = "\"";
  for (const unsigned char byte : text) {
    if (byte >= ' ' && byte != '"' && byte != '\\') {
      literal += static_cast<char>(byte);
      continue;
    }
    literal += '\\';
    for (const int shift : {6, 3, 0}) literal += static_cast<char>('0' + (byte >> shift & 7));
  }
  return literal + '"';
}

// Writes the table that <bits/dlopen_modules.h> describes.
class DlopenTable {
 public:
  void AddSymbol(const std::string& name, const std::string& alias, const ObjectSymbol& symbol) {
    // Its address is not a constant.
    if ((symbol.flags & ObjectSymbol::kThreadLocal) != 0) return;
    symbols_ += "{" + StringLiteral(name) + "," + Declare(alias, symbol.kind) + "},";
    ++symbol_count_;
  }
  void AddConstructor(const std::string& alias) {
    constructors_ += Declare(alias, ObjectSymbol::kFunctionSymbol) + ",";
  }
  void AddDependency(std::size_t module) {
    dependencies_ += "&__dlopen_modules[" + std::to_string(module + 1) + "],";
  }
  void EndModule(std::string_view name) {
    modules_ += "{" + StringLiteral(name) + ",(const struct __dlopen_symbol[]){" +
                std::exchange(symbols_, "") + "{0}}," +
                std::to_string(std::exchange(symbol_count_, 0)) + ",(void(*const[])(void)){" +
                std::exchange(constructors_, "") + "0},(struct __dlopen_module*const[]){" +
                std::exchange(dependencies_, "") + "0}},\n";
  }

  std::string Source() const {
    return "#include <bits/dlopen_modules.h>\n" + declarations_ +
           "struct __dlopen_module __dlopen_modules[]={\n" + modules_ + "{0}};\n";
  }

 private:
  // The linker does not compare the type of a function that is not called.
  std::string Declare(const std::string& name, std::uint8_t kind) {
    std::string identifier = "s" + std::to_string(declared_++);
    declarations_ += kind == ObjectSymbol::kDataSymbol ? "extern char " + identifier + "[]"
                                                       : "void " + identifier + "(void)";
    declarations_ += " __asm__(" + StringLiteral(name) + ");\n";
    return identifier;
  }

  std::string declarations_, modules_, symbols_, constructors_, dependencies_;
  std::size_t declared_ = 0;
  std::size_t symbol_count_ = 0;
};

class DlopenLinker {
 public:
  DlopenLinker(const ReadFunction& read, std::string& problem) : read_(read), problem_(problem) {}

  std::optional<DlopenModules> Link(const DlopenRequest& request) {
    for (const std::string& input : request.inputs) AddProgramInput(input);
    if (!ExportFromProgram(request.exports)) return std::nullopt;
    for (const std::string& option : request.modules) {
      if (!AddNamedModule(option, request.inputs)) return std::nullopt;
    }
    named_ = used_;
    DlopenModules result;
    // Binding a module's symbols may add others.
    for (std::size_t i = 0; i < used_.size(); ++i) {  // NOLINT(modernize-loop-convert)
      SharedObject& module = *used_[i];
      if (!Bind(module)) return std::nullopt;
      Isolate(module);
      result.objects.push_back(WithSymbols(module.content, module.file.symbols));
      result.paths.push_back(module.path);
    }
    result.table = table_.Source();
    return result;
  }

 private:
  struct SharedObject {
    std::string path;
    std::string name;  // for dlopen()
    std::string content;
    ObjectFile file;
    Definitions definitions;
    std::optional<std::size_t> number;  // in `used_`
  };

  static void AddDefinitions(const ObjectFile& file, Definitions& definitions) {
    for (const ObjectSymbol& symbol : file.symbols) {
      if (symbol.IsDefinition()) definitions.emplace(symbol.name, symbol);
    }
  }

  void AddProgramInput(const std::string& path) {
    ForEachMember(path, read_, [this](std::string_view member) {
      if (const auto file = ReadObject(member)) AddDefinitions(*file, program_);
    });
  }

  // The table's first entry is the program.
  bool ExportFromProgram(const std::vector<std::string>& patterns) {
    std::set<std::string> unmatched(patterns.begin(), patterns.end());
    for (const auto& [name, symbol] : program_) {
      bool matches = false;
      for (const std::string& pattern : patterns) {
        if (fnmatch(pattern.c_str(), name.c_str(), 0) != 0) continue;
        matches = true;
        unmatched.erase(pattern);
      }
      if (matches) table_.AddSymbol(name, name, symbol);
    }
    table_.EndModule("");
    if (!unmatched.empty()) {
      problem_ = "--export-dynamic-symbol=" + *unmatched.begin() + ": no such symbol is defined";
    }
    return unmatched.empty();
  }

  bool AddNamedModule(const std::string& option, const std::vector<std::string>& inputs) {
    const std::size_t equals = option.find('=');
    const std::string name = option.substr(0, equals);
    SharedObject* module = Load(option.substr(equals + 1));
    if (module == nullptr) return false;
    const auto is_module = [module](const std::string& input) {
      return RealPath(input) == RealPath(module->path);
    };
    if (std::ranges::any_of(inputs, is_module)) {
      problem_ = module->path + " is both an input and a module, so its variables would exist " +
                 "twice; remove one of the two";
      return false;
    }
    if (module->number && module->name != name) {
      problem_ = "--dlopen=" + option + ": the module already has the name " + module->name;
      return false;
    }
    module->name = name;
    Use(*module);
    return true;
  }

  SharedObject* Load(const std::string& path) {
    const std::optional<std::string> real_path = RealPath(path);
    const auto [entry, is_new] = loaded_.try_emplace(real_path.value_or(path));
    SharedObject& object = entry->second;
    if (!is_new) return &object;
    object.content = read_(path).value_or("");
    std::optional<ObjectFile> file = ReadObject(object.content);
    if (!file || !file->needed) {
      problem_ = !real_path
                     ? "cannot open " + path + ": No such file or directory"
                     : path + " is not a shared object of this compiler; link it with -shared";
      return nullptr;
    }
    object.path = path;
    object.name = std::filesystem::path(path).filename();
    object.file = std::move(*file);
    AddDefinitions(object.file, object.definitions);
    return &object;
  }

  std::size_t Use(SharedObject& object) {
    if (!object.number) {
      object.number = used_.size();
      used_.push_back(&object);
    }
    return *object.number;
  }

  std::string Alias(SharedObject& object, const std::string& name) {
    return "dlopen." + std::to_string(Use(object)) + "." + name;
  }

  // Makes undefined symbols refer to the other shared objects that define them.
  bool Bind(SharedObject& module) {
    std::vector<SharedObject*> scope = {&module};
    for (std::size_t i = 0; i < scope.size(); ++i) {
      for (const std::string& path : scope[i]->file.needed.value_or(std::vector<std::string>())) {
        if (path.ends_with(".a")) continue;  // See archive_needs.h.
        SharedObject* needed = Load(path);
        if (needed == nullptr) return false;
        if (std::ranges::count(scope, needed) == 0) scope.push_back(needed);
      }
    }
    scope.insert(scope.end(), named_.begin(), named_.end());
    std::set<std::size_t> dependencies;
    for (ObjectSymbol& symbol : module.file.symbols) {
      if (!symbol.IsReference() || program_.contains(symbol.name)) continue;
      const auto owner = std::ranges::find_if(
          scope, [&](SharedObject* other) { return other->definitions.contains(symbol.name); });
      if (owner == scope.end()) continue;
      dependencies.insert(Use(**owner));
      if (IsUniqueInProgram((*owner)->definitions.at(symbol.name))) continue;
      symbol.name = Alias(**owner, symbol.name);
      if (symbol.kind == ObjectSymbol::kFunctionSymbol) symbol.flags |= ObjectSymbol::kExplicitName;
    }
    for (const std::size_t dependency : dependencies) table_.AddDependency(dependency);
    return true;
  }

  void Isolate(SharedObject& module) {
    std::vector<ObjectSymbol>& symbols = module.file.symbols;
    for (ObjectSymbol& symbol : symbols) {
      if (!symbol.IsDefinition()) continue;
      if (IsUniqueInProgram(symbol)) {
        symbol.flags |= ObjectSymbol::kWeak;
        continue;
      }
      symbol.flags &= ~std::uint64_t{ObjectSymbol::kWeak | ObjectSymbol::kExported};
      symbol.flags |= ObjectSymbol::kLocal;
    }
    const auto add_alias = [&](ObjectSymbol symbol, const std::string& name) {
      symbol.name = Alias(module, name);
      symbol.flags &= ObjectSymbol::kThreadLocal;
      return symbols.emplace_back(std::move(symbol)).name;
    };
    for (const auto& [name, symbol] : module.definitions) {
      const std::string alias = add_alias(symbol, name);
      table_.AddSymbol(name, IsUniqueInProgram(symbol) ? name : alias, symbol);
    }
    for (const std::size_t constructor : module.file.constructors) {
      const std::string name = "constructor." + std::to_string(symbols.size());
      table_.AddConstructor(add_alias(symbols[constructor], name));
    }
    table_.EndModule(module.name);
  }

  const ReadFunction& read_;
  std::string& problem_;
  Definitions program_;
  std::map<std::string, SharedObject> loaded_;  // by canonical path
  std::vector<SharedObject*> named_;            // on the command line
  std::vector<SharedObject*> used_;             // in the order of the table
  DlopenTable table_;
};

}  // namespace

std::optional<DlopenModules> PrepareDlopenModules(const DlopenRequest& request,
                                                  const ReadFunction& read, std::string& problem) {
  return DlopenLinker(read, problem).Link(request);
}

}  // namespace backtab
