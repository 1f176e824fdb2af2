#include "single_entry_loops.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <memory>
#include <set>
#include <utility>
#include <vector>

#include "ir_function.h"
#include "ir_text.h"

namespace backtab {
namespace {

// Adds the block by which the edges from inside or outside of `loop` to `entry` will go.
std::size_t AddRoute(IrFunction& function, std::size_t entry, const std::set<std::size_t>& loop,
                     bool inside) {
  std::vector<IrBlock>& blocks = function.blocks();
  const std::size_t route = function.AddBlock();
  for (const IrPhi& phi : blocks[entry].phis) {
    IrPhi& part = blocks[route].phis.emplace_back(function.NewPhi(phi.type));
    for (const auto& edge : phi.incoming) {
      if (loop.contains(function.BlockOf(edge.second)) == inside) part.incoming.push_back(edge);
    }
  }
  for (const std::size_t from : std::set(blocks[entry].predecessors)) {
    if (loop.contains(from) == inside) function.Redirect(from, entry, route);
  }
  return route;
}

std::optional<std::size_t> AddDispatcher(IrFunction& function,
                                         const std::vector<std::size_t>& entries,
                                         std::set<std::size_t>& loop) {
  std::vector<IrBlock>& blocks = function.blocks();
  const std::size_t dispatcher = function.AddBlock();
  const std::string label = blocks[dispatcher].label;
  IrPhi number = function.NewPhi("i32");
  // The entries share the dispatcher's phis: by type, and by position among those of that type.
  std::map<std::pair<std::string, int>, IrPhi> shared;
  std::map<std::size_t, std::map<std::string, std::string>> passed;  // by route, by shared phi
  std::string cases;
  for (const std::size_t entry : entries) {
    if (blocks[entry].Pad()) return std::nullopt;
    const std::string index = std::to_string(number.incoming.size() / 2);
    cases += "    i32 " + index + ", label " + blocks[entry].label + "\n";
    const std::size_t routes[] = {AddRoute(function, entry, loop, false),
                                  AddRoute(function, entry, loop, true)};
    loop.insert(routes[1]);
    std::map<std::string, int> counts;
    for (std::size_t i = 0; i < blocks[entry].phis.size(); ++i) {
      IrPhi& phi = blocks[entry].phis[i];
      IrPhi& slot = shared[{phi.type, counts[phi.type]++}];
      if (slot.name.empty()) slot = function.NewPhi(phi.type);
      phi.incoming = {{slot.name, label}};
      for (const std::size_t route : routes) passed[route][slot.name] = blocks[route].phis[i].name;
    }
    for (const std::size_t route : routes) {
      passed.try_emplace(route);
      number.incoming.emplace_back(index, blocks[route].label);
      blocks[route].code = "  br label " + label + "\n";
      function.Connect(route);
    }
  }
  for (auto& [key, slot] : shared) {
    for (const auto& [route, values] : passed) {
      const auto value = values.find(slot.name);
      slot.incoming.emplace_back(value == values.end() ? "poison" : value->second,
                                 blocks[route].label);
    }
    blocks[dispatcher].phis.push_back(std::move(slot));
  }
  // The first entry is the default.
  blocks[dispatcher].code = "  switch i32 " + number.name + ", label " + blocks[entries[0]].label +
                            " [\n" + cases.substr(cases.find('\n') + 1) + "  ]\n";
  blocks[dispatcher].phis.push_back(std::move(number));
  function.Connect(dispatcher);
  return dispatcher;
}

bool IsReducible(IrFunction& function) {
  return function.ForEachLoop([](const auto& entries, const auto& /*loop*/) {
    return entries.size() == 1 ? std::optional(entries[0]) : std::nullopt;
  });
}

}  // namespace

std::optional<std::string> WithSingleEntryLoops(std::string_view module) {
  bool is_repaired = true;
  std::string text = WithEditedFunctions(module, "", [&](IrFunction& function) {
    is_repaired = is_repaired && function.ForEachLoop([&](const auto& entries, auto& loop) {
      return entries.size() == 1 ? entries[0] : AddDispatcher(function, entries, loop);
    });
    return is_repaired;
  });
  return is_repaired ? std::optional(std::move(text)) : std::nullopt;
}

bool HasSingleEntryLoops(std::string_view messages, std::string& others) {
  std::unique_ptr<IrFunction> function;
  std::size_t blocks = 0;
  while (!messages.empty()) {
    std::string_view line = TakeTextLine(messages);
    if (line.starts_with("# *** IR Dump")) function = std::make_unique<IrFunction>();
    if (!function) {
      if (!line.empty()) others.append(line).append("\n");
      continue;
    }
    // The number of a slot and a tab may come first.
    line.remove_prefix(line.substr(0, 12).find('\t') + 1);
    if (line.starts_with("bb.")) {
      function->Read(std::string(line.substr(0, line.find_first_not_of("0123456789", 3))) + ":");
      function->Read("  nop");
      ++blocks;
    } else if (line.starts_with("  successors: ")) {
      const std::size_t comment = line.find(';');
      for (std::size_t at = 0; (at = line.find("%bb.", at)) < comment; ++at) {
        const std::size_t end = line.find_first_not_of("0123456789", at + 4);
        function->Read("  br label " + std::string(line.substr(at, end - at)));
      }
    } else if (line.starts_with("# End machine code")) {
      function->ConnectAll();
      if (!IsReducible(*function)) return false;
      function.reset();
    }
  }
  // Otherwise the format has changed.
  return blocks > 0 && !function;
}

}  // namespace backtab
