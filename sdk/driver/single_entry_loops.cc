#include "single_entry_loops.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <memory>
#include <set>
#include <utility>
#include <vector>

#include "ir_text.h"

namespace backtab {
namespace {

struct IrPhi {
  std::string name;
  std::string type;
  // Values, each with the label of its predecessor.
  std::vector<std::pair<std::string, std::string>> incoming;
};

struct IrBlock {
  std::string label;  // as in an operand, with its "%"
  std::vector<IrPhi> phis;
  std::string code;
  std::vector<std::size_t> successors;  // once for each edge
  std::set<std::size_t> predecessors;
};

// Reads "  %NAME = phi TYPE [ VALUE, %LABEL ], …, !METADATA".
IrPhi ReadPhi(std::string_view line, std::size_t keyword) {
  IrPhi phi = {.name = std::string(line.substr(2, keyword - 2)), .type = {}, .incoming = {}};
  line.remove_prefix(keyword + std::string_view(" = phi ").size());
  const std::size_t first = line.find(" [ ");
  std::string_view type = line.substr(0, first);
  for (const std::string_view flag :
       {"fast ", "reassoc ", "nnan ", "ninf ", "nsz ", "arcp ", "contract ", "afn "}) {
    if (type.starts_with(flag)) type.remove_prefix(flag.size());
  }
  phi.type = type;
  for (const std::string_view part : SplitOperands(line.substr(first + 1))) {
    if (!part.starts_with("[ ")) continue;
    const std::vector<std::string_view> pair = SplitOperands(part.substr(2, part.size() - 4));
    phi.incoming.emplace_back(pair.front(), pair.back());
  }
  return phi;
}

// Calls `visit` with the place and the text of each label that the code branches to.
template <typename Visit>
void ForEachTarget(const std::string& code, const Visit& visit) {
  bool quoted = false;
  for (std::size_t at = 0; at < code.size(); ++at) {
    if (code[at] == '"') quoted = !quoted;
    if (quoted || code[at] != 'l' || code.compare(at, 7, "label %") != 0) continue;
    if (code[at - 1] != ' ' && code[at - 1] != '[') continue;
    const std::size_t begin = at + 6;
    const std::size_t end =
        code[begin + 1] == '"' ? code.find('"', begin + 2) + 1 : code.find_first_of(" ,]\n", begin);
    visit(begin, code.substr(begin, end - begin));
  }
}

class IrFunction {
 public:
  IrFunction() : blocks_(1) {}

  // Takes the lines between the function's braces.
  void Read(std::string_view line) {
    if (line.empty()) return;
    if (!line.starts_with(' ')) {
      if (!blocks_.back().code.empty()) blocks_.emplace_back();
      const std::size_t colon = line.find(':', line.starts_with('"') ? line.find('"', 1) : 0);
      blocks_.back().label = "%" + std::string(line.substr(0, colon));
      return;
    }
    const std::size_t keyword = line.find(" = ");
    if (line.starts_with("  %") && keyword != std::string_view::npos &&
        line.substr(keyword).starts_with(" = phi ")) {
      blocks_.back().phis.push_back(ReadPhi(line, keyword));
    } else {
      blocks_.back().code.append(line).append("\n");
    }
  }

  bool Repair() {
    for (std::size_t i = 0; i < blocks_.size(); ++i) by_label_[blocks_[i].label] = i;
    for (std::size_t i = 0; i < blocks_.size(); ++i) Connect(i);
    // Each is the header of a loop, or the function's entry, with the other blocks.
    std::vector<std::pair<std::size_t, std::set<std::size_t>>> regions(1);
    for (std::size_t i = 1; i < blocks_.size(); ++i) regions[0].second.insert(i);
    while (!regions.empty()) {
      const auto [header, region] = std::move(regions.back());
      regions.pop_back();
      for (std::set<std::size_t>& loop : FindLoops(header, region)) {
        std::vector<std::size_t> entries;
        for (const std::size_t block : loop) {
          if (std::ranges::any_of(blocks_[block].predecessors, [&](std::size_t from) {
                return !loop.contains(from) && !unreachable_.contains(from);
              })) {
            entries.push_back(block);
          }
        }
        const std::optional<std::size_t> entry =
            entries.size() == 1 ? entries[0] : AddDispatcher(entries, loop);
        if (!entry) return false;
        loop.erase(*entry);
        regions.emplace_back(*entry, std::move(loop));
      }
    }
    return true;
  }

  // Whether Repair would leave it as it is.
  bool IsReducible() {
    const std::size_t count = blocks_.size();
    return Repair() && blocks_.size() == count;
  }

  void Write(std::string& text) const {
    for (const IrBlock& block : blocks_) {
      if (!block.label.empty()) text += block.label.substr(1) + ":\n";
      for (const IrPhi& phi : block.phis) {
        text += "  " + phi.name + " = phi " + phi.type;
        const char* separator = " [ ";
        for (const auto& [value, from] : phi.incoming) {
          text.append(std::exchange(separator, ", [ ")).append(value + ", ").append(from + " ]");
        }
        text += '\n';
      }
      text += block.code;
    }
  }

 private:
  void Connect(std::size_t block) {
    for (const std::size_t to : blocks_[block].successors) blocks_[to].predecessors.erase(block);
    blocks_[block].successors.clear();
    ForEachTarget(blocks_[block].code, [&](std::size_t, const std::string& label) {
      blocks_[block].successors.push_back(by_label_[label]);
      blocks_[by_label_[label]].predecessors.insert(block);
    });
  }

  // Tarjan's algorithm, without recursion. Returns the components that have several blocks.
  std::vector<std::set<std::size_t>> FindLoops(std::size_t header,
                                               const std::set<std::size_t>& region) {
    constexpr std::size_t kDone = ~std::size_t{0};
    struct Visit {
      std::size_t block, order, lowest, next;
    };
    std::vector<std::set<std::size_t>> loops;
    std::map<std::size_t, std::size_t> order = {{header, 0}};
    std::vector<std::size_t> open = {header};
    for (std::vector<Visit> path = {{header, 0, 0, 0}}; !path.empty();) {
      Visit& visit = path.back();
      if (visit.next < blocks_[visit.block].successors.size()) {
        const std::size_t to = blocks_[visit.block].successors[visit.next++];
        if (!region.contains(to)) continue;
        const auto [known, is_new] = order.try_emplace(to, open.size());
        visit.lowest = std::min(visit.lowest, known->second);
        if (is_new) {
          path.push_back({to, open.size(), open.size(), 0});
          open.push_back(to);
        }
        continue;
      }
      const Visit done = visit;
      path.pop_back();
      if (done.lowest < done.order) {
        path.back().lowest = std::min(path.back().lowest, done.lowest);
        continue;
      }
      std::set<std::size_t> component;
      for (; open.size() > done.order; open.pop_back()) {
        component.insert(open.back());
        order[open.back()] = kDone;
      }
      if (component.size() > 1) loops.push_back(std::move(component));
    }
    if (header == 0) {
      for (const std::size_t block : region) {
        if (!order.contains(block)) unreachable_.insert(block);
      }
    }
    return loops;
  }

  std::size_t AddBlock() {
    const std::size_t index = blocks_.size();
    blocks_.emplace_back().label = "%backtab.block" + std::to_string(index);
    by_label_[blocks_[index].label] = index;
    return index;
  }

  IrPhi NewPhi(const std::string& type) {
    return {"%backtab.value" + std::to_string(values_++), type, {}};
  }

  void Redirect(std::size_t from, std::size_t entry, std::size_t route) {
    const std::string& old = blocks_[from].code;
    std::string code;
    std::size_t copied = 0;
    ForEachTarget(old, [&](std::size_t place, const std::string& label) {
      if (label != blocks_[entry].label) return;
      code.append(old, copied, place - copied).append(blocks_[route].label);
      copied = place + label.size();
    });
    blocks_[from].code = code + old.substr(copied);
    std::ranges::replace(blocks_[from].successors, entry, route);
    blocks_[entry].predecessors.erase(from);
    blocks_[route].predecessors.insert(from);
  }

  // Adds the block by which the edges from inside or outside of `loop` to `entry` will go.
  std::size_t AddRoute(std::size_t entry, const std::set<std::size_t>& loop, bool inside) {
    const std::size_t route = AddBlock();
    // Only the function's first block can lack a label, and it is in no loop.
    const auto is_inside = [&](const std::string& label) {
      const auto found = by_label_.find(label);
      return found != by_label_.end() && loop.contains(found->second);
    };
    for (const IrPhi& phi : blocks_[entry].phis) {
      IrPhi& part = blocks_[route].phis.emplace_back(NewPhi(phi.type));
      for (const auto& edge : phi.incoming) {
        if (is_inside(edge.second) == inside) part.incoming.push_back(edge);
      }
    }
    for (const std::size_t from : std::set(blocks_[entry].predecessors)) {
      if (loop.contains(from) == inside) Redirect(from, entry, route);
    }
    return route;
  }

  std::optional<std::size_t> AddDispatcher(const std::vector<std::size_t>& entries,
                                           std::set<std::size_t>& loop) {
    const std::size_t dispatcher = AddBlock();
    const std::string label = blocks_[dispatcher].label;
    IrPhi number = NewPhi("i32");
    // The entries share the dispatcher's phis: by type, and by position among those of that type.
    std::map<std::pair<std::string, int>, IrPhi> shared;
    std::map<std::size_t, std::map<std::string, std::string>> passed;  // by route, by shared phi
    std::string cases;
    for (const std::size_t entry : entries) {
      const std::string& code = blocks_[entry].code;
      for (const char* pad : {" = catchswitch ", " = catchpad ", " = cleanuppad "}) {
        if (code.find(pad) != std::string::npos) return std::nullopt;
      }
      const std::string index = std::to_string(number.incoming.size() / 2);
      cases += "    i32 " + index + ", label " + blocks_[entry].label + "\n";
      const std::size_t routes[] = {AddRoute(entry, loop, false), AddRoute(entry, loop, true)};
      loop.insert(routes[1]);
      std::map<std::string, int> counts;
      for (std::size_t i = 0; i < blocks_[entry].phis.size(); ++i) {
        IrPhi& phi = blocks_[entry].phis[i];
        IrPhi& slot = shared[{phi.type, counts[phi.type]++}];
        if (slot.name.empty()) slot = NewPhi(phi.type);
        phi.incoming = {{slot.name, label}};
        for (const std::size_t route : routes)
          passed[route][slot.name] = blocks_[route].phis[i].name;
      }
      for (const std::size_t route : routes) {
        passed.try_emplace(route);
        number.incoming.emplace_back(index, blocks_[route].label);
        blocks_[route].code = "  br label " + label + "\n";
        Connect(route);
      }
    }
    for (auto& [key, slot] : shared) {
      for (const auto& [route, values] : passed) {
        const auto value = values.find(slot.name);
        slot.incoming.emplace_back(value == values.end() ? "poison" : value->second,
                                   blocks_[route].label);
      }
      blocks_[dispatcher].phis.push_back(std::move(slot));
    }
    // The first entry is the default.
    blocks_[dispatcher].code = "  switch i32 " + number.name + ", label " +
                               blocks_[entries[0]].label + " [\n" +
                               cases.substr(cases.find('\n') + 1) + "  ]\n";
    blocks_[dispatcher].phis.push_back(std::move(number));
    Connect(dispatcher);
    return dispatcher;
  }

  std::vector<IrBlock> blocks_;
  std::map<std::string, std::size_t> by_label_;
  std::set<std::size_t> unreachable_;
  std::size_t values_ = 0;
};

}  // namespace

std::optional<std::string> WithSingleEntryLoops(std::string_view module) {
  std::string text;
  std::unique_ptr<IrFunction> function;
  while (!module.empty()) {
    const std::string_view line = TakeTextLine(module);
    if (function && line != "}") {
      function->Read(line);
      continue;
    }
    if (function) {
      if (!function->Repair()) return std::nullopt;
      function->Write(text);
      function.reset();
    }
    if (line.starts_with("define ")) function = std::make_unique<IrFunction>();
    text.append(line).append("\n");
  }
  return text;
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
      if (!function->IsReducible()) return false;
      function.reset();
    }
  }
  // Otherwise the format has changed.
  return blocks > 0 && !function;
}

}  // namespace backtab
