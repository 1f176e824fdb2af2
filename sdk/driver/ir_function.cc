#include "ir_function.h"

#include <algorithm>

#include "ir_text.h"

namespace backtab {
namespace {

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

}  // namespace

std::optional<IrPad> IrBlock::Pad() const {
  std::string_view text = code;
  std::string_view line = TakeTextLine(text);
  while (line.starts_with("    #dbg")) line = TakeTextLine(text);
  const std::string_view token = DefinedValue(line);
  if (token.empty()) return std::nullopt;
  line.remove_prefix(2 + token.size());
  for (const std::string_view kind :
       {" = catchswitch within ", " = catchpad within ", " = cleanuppad within "}) {
    if (line.starts_with(kind))
      return IrPad{std::string(token), std::string(FirstToken(line.substr(kind.size())))};
  }
  return std::nullopt;
}

std::string_view IrBlock::Terminator() const {
  std::string_view last;
  for (std::string_view text = code; !text.empty(); TakeTextLine(text)) {
    if (!text.starts_with("   ") && !text.starts_with("  ]")) last = text;
  }
  return last;
}

std::string IrBlock::EndedHandler() const {
  constexpr std::string_view kReturn = "  catchret from ";
  const std::string_view last = Terminator();
  return std::string(last.starts_with(kReturn) ? FirstToken(last.substr(kReturn.size())) : "");
}

void IrFunction::Read(std::string_view line) {
  if (line.empty()) return;
  while (line.find(prefix_) != std::string_view::npos) prefix_ += '_';
  if (!line.starts_with(' ')) {
    if (!blocks_.back().code.empty()) {
      order_.push_back(blocks_.size());
      blocks_.emplace_back();
    }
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

void IrFunction::ConnectAll() {
  for (std::size_t i = 0; i < blocks_.size(); ++i) by_label_[blocks_[i].label] = i;
  for (std::size_t i = 0; i < blocks_.size(); ++i) Connect(i);
}

void IrFunction::Write(std::string& text) const {
  for (const std::size_t index : order_) {
    const IrBlock& block = blocks_[index];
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

std::size_t IrFunction::BlockOf(const std::string& label) const {
  const auto found = by_label_.find(label);
  return found == by_label_.end() ? 0 : found->second;
}

const std::string& IrFunction::LabelOf(std::size_t block) {
  if (blocks_[block].label.empty()) {
    blocks_[block].label = prefix_ + "entry";
    for (const std::size_t to : blocks_[block].successors) ReplaceInPhis(to, block, block);
  }
  return blocks_[block].label;
}

void IrFunction::ReplaceUses(const std::string& value, const std::string& replacement) {
  for (IrBlock& block : blocks_) {
    for (IrPhi& phi : block.phis) {
      for (auto& edge : phi.incoming) {
        if (edge.first == value) edge.first = replacement;
      }
    }
    for (std::size_t at = 0; (at = block.code.find(value, at)) != std::string::npos; ++at) {
      if (FirstToken(std::string_view(block.code).substr(at)) == value)
        block.code.replace(at, value.size(), replacement);
    }
  }
}

bool IrFunction::ForEachLoop(const LoopVisitor& visit) {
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
      const std::optional<std::size_t> entry = visit(entries, loop);
      if (!entry) return false;
      loop.erase(*entry);
      regions.emplace_back(*entry, std::move(loop));
    }
  }
  return true;
}

void IrFunction::Connect(std::size_t block) {
  for (const std::size_t to : blocks_[block].successors) blocks_[to].predecessors.erase(block);
  blocks_[block].successors.clear();
  ForEachTarget(blocks_[block].code, [&](std::size_t, const std::string& label) {
    blocks_[block].successors.push_back(by_label_[label]);
    blocks_[by_label_[label]].predecessors.insert(block);
  });
}

// Tarjan's algorithm, without recursion. Returns the components that have several blocks.
std::vector<std::set<std::size_t>> IrFunction::FindLoops(std::size_t header,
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

std::size_t IrFunction::AddBlock() {
  const std::size_t index = blocks_.size();
  blocks_.emplace_back().label = prefix_ + "block" + std::to_string(index);
  by_label_[blocks_[index].label] = index;
  order_.push_back(index);
  return index;
}

std::size_t IrFunction::SplitAtTerminator(std::size_t block) {
  const std::size_t rest = AddBlock();
  order_.pop_back();
  order_.insert(std::ranges::find(order_, block) + 1, rest);
  blocks_[rest].code = blocks_[block].Terminator();
  blocks_[block].code.resize(blocks_[block].code.size() - blocks_[rest].code.size());
  blocks_[block].code += "  br label " + blocks_[rest].label + "\n";
  Connect(block);
  Connect(rest);
  for (const std::size_t to : blocks_[rest].successors) ReplaceInPhis(to, block, rest);
  // No phi has the first block's number any longer, and new ones need a name for it.
  LabelOf(block);
  return rest;
}

std::size_t IrFunction::SplitFirstEdge(std::size_t block) {
  const std::size_t to = blocks_[block].successors.front();
  const std::size_t edge = AddBlock();
  blocks_[edge].code = "  br label " + blocks_[to].label + "\n";
  Connect(edge);
  Redirect(block, to, edge);
  ReplaceInPhis(to, block, edge);
  return edge;
}

void IrFunction::ReplaceInPhis(std::size_t block, std::size_t predecessor,
                               std::size_t replacement) {
  for (IrPhi& phi : blocks_[block].phis) {
    for (auto& [value, from] : phi.incoming) {
      if (BlockOf(from) == predecessor) from = blocks_[replacement].label;
    }
  }
}

void IrFunction::Redirect(std::size_t from, std::size_t entry, std::size_t route) {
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

std::string WithEditedFunctions(std::string_view module, std::string_view sign,
                                const std::function<bool(IrFunction&)>& edit) {
  std::string text;
  while (!module.empty()) {
    const std::string_view line = TakeTextLine(module);
    text.append(line).append("\n");
    if (!line.starts_with("define ")) continue;
    const std::string_view body = module.substr(0, module.find("\n}") + 1);
    if (body.find(sign) == std::string_view::npos) continue;
    IrFunction function;
    for (std::string_view rest = body; !rest.empty();) function.Read(TakeTextLine(rest));
    function.ConnectAll();
    if (!edit(function)) continue;
    function.Write(text);
    module.remove_prefix(body.size());
  }
  return text;
}

}  // namespace backtab
