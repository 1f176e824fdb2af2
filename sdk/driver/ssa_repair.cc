#include "ssa_repair.h"

#include <algorithm>
#include <array>
#include <deque>

#include "ir_text.h"

namespace backtab {
namespace {

// By the algorithm of Cooper, Harvey and Kennedy.
class IrDominators {
 public:
  explicit IrDominators(const std::vector<IrBlock>& blocks)
      : rank_(blocks.size(), kUnreached),
        parent_(blocks.size(), kUnreached),
        start_(blocks.size()),
        size_(blocks.size(), 1) {
    std::vector<std::size_t> order;
    rank_[0] = parent_[0] = 0;
    for (std::vector<std::pair<std::size_t, std::size_t>> path(1); !path.empty();) {
      auto& [block, next] = path.back();
      if (next == blocks[block].successors.size()) {
        rank_[block] = order.size();
        order.push_back(block);
        path.pop_back();
      } else if (const std::size_t to = blocks[block].successors[next++]; rank_[to] == kUnreached) {
        rank_[to] = 0;
        path.emplace_back(to, 0);
      }
    }
    order.pop_back();
    std::ranges::reverse(order);
    for (bool has_changed = true; std::exchange(has_changed, false);) {
      for (const std::size_t block : order) {
        std::size_t common = kUnreached;
        for (const std::size_t from : blocks[block].predecessors) {
          if (IsReachable(from)) common = common == kUnreached ? from : Common(common, from);
        }
        if (std::exchange(parent_[block], common) != common) has_changed = true;
      }
    }
    for (std::size_t i = order.size(); i-- > 0;) size_[parent_[order[i]]] += size_[order[i]];
    std::vector<std::size_t> used(blocks.size(), 1);
    for (const std::size_t block : order) {
      start_[block] = start_[parent_[block]] + used[parent_[block]];
      used[parent_[block]] += size_[block];
    }
  }

  bool IsReachable(std::size_t block) const { return parent_[block] != kUnreached; }

  bool Dominates(std::size_t first, std::size_t second) const {
    return IsReachable(first) && IsReachable(second) && start_[second] >= start_[first] &&
           start_[second] < start_[first] + size_[first];
  }

 private:
  static constexpr std::size_t kUnreached = ~std::size_t{0};

  std::size_t Common(std::size_t a, std::size_t b) const {
    while (a != b) {
      std::size_t& deeper = rank_[a] < rank_[b] ? a : b;
      deeper = parent_[deeper];
    }
    return a;
  }

  std::vector<std::size_t> rank_;  // in postorder
  std::vector<std::size_t> parent_;
  // The range of each subtree in a preorder of the tree.
  std::vector<std::size_t> start_;
  std::vector<std::size_t> size_;
};

bool IsNameOfType(std::string_view token) {
  constexpr std::array kKeywords = {"ptr", "half", "bfloat", "float", "double", "fp128"};
  const bool is_integer = token.size() > 1 && token[0] == 'i' &&
                          token.find_first_not_of("0123456789", 1) == std::string_view::npos;
  return is_integer || token[0] == '%' || std::ranges::count(kKeywords, token) > 0;
}

// The type of the operand that follows `start`, which is the start of an instruction without its
// result. That is the first type since the last comma, or else the type of the previous operand.
std::string TypeOfNextOperand(std::string_view start) {
  struct List {
    std::size_t begin = 0;
    std::string_view type;
    bool expects_type = true;
  };
  std::vector<List> open(1);
  for (std::size_t at = 0; at < start.size();) {
    const std::string_view token = FirstToken(start.substr(at));
    std::string_view type = IsNameOfType(token) ? token : "";
    if (token == ",") open.back().expects_type = true;
    if (token.find_first_of("([{<") == 0) open.emplace_back().begin = at;
    at += token.size();
    if (token.find_first_of(")]}>") == 0 && open.size() > 1) {
      if (token != ")") type = start.substr(open.back().begin, at - open.back().begin);
      open.pop_back();
    }
    if (!type.empty() && std::exchange(open.back().expects_type, false)) open.back().type = type;
  }
  return std::string(open.back().type);
}

// The block from whose end on each value is available.
using ValueHomes = std::map<std::string, std::size_t, std::less<>>;

ValueHomes FindValueHomes(IrFunction& function) {
  ValueHomes homes;
  const std::vector<IrBlock>& blocks = function.blocks();
  for (std::size_t i = 0, count = blocks.size(); i < count; ++i) {
    for (const IrPhi& phi : blocks[i].phis) homes[phi.name] = i;
    for (std::string_view text = blocks[i].code; !text.empty(); TakeTextLine(text)) {
      if (!DefinedValue(text).empty()) homes.emplace(DefinedValue(text), i);
    }
    // An invoke has no result where it unwinds to.
    const std::string result(DefinedValue(blocks[i].Terminator()));
    if (blocks[i].Terminator().starts_with("  " + result + " = invoke "))
      homes[result] = function.SplitFirstEdge(i);
  }
  return homes;
}

class PhiInserter {
 public:
  PhiInserter(IrFunction& function, const std::set<std::size_t>& dispatchers,
              const ValueHomes& homes, const IrDominators& before)
      : function_(function),
        blocks_(function.blocks()),
        dispatchers_(dispatchers),
        homes_(homes),
        before_(before),
        after_(blocks_) {}

  void Run() {
    for (std::size_t i = 0; i < blocks_.size(); ++i) {
      for (IrPhi& phi : blocks_[i].phis) {
        for (auto& [value, label] : phi.incoming)
          value = ValueIn(function_.BlockOf(label), value, phi.type);
      }
      std::string code;
      for (std::string_view text = blocks_[i].code; !text.empty();)
        code += Repaired(i, TakeTextLine(text)) + "\n";
      blocks_[i].code = std::move(code);
    }
    for (; !incomplete_.empty(); incomplete_.pop_front()) {
      const auto& [block, value] = incomplete_.front().first;
      IrPhi& phi = incomplete_.front().second;
      for (const std::size_t from : blocks_[block].predecessors) {
        const auto edges = std::ranges::count(blocks_[from].successors, block);
        phi.incoming.insert(phi.incoming.end(), static_cast<std::size_t>(edges),
                            {ValueIn(from, value, phi.type), blocks_[from].label});
      }
      blocks_[block].phis.push_back(phi);
    }
  }

 private:
  using Place = std::pair<std::size_t, std::string>;  // a block and a value

  bool IsLost(std::size_t block, std::string_view value) const {
    const auto home = homes_.find(value);
    return home != homes_.end() && after_.IsReachable(block) &&
           !after_.Dominates(home->second, block);
  }

  std::string ValueIn(std::size_t block, const std::string& value, const std::string& type) {
    std::string name = value;
    std::vector<std::size_t> passed;
    for (; IsLost(block, value); block = *blocks_[block].predecessors.begin()) {
      passed.push_back(block);
      if (const auto known = names_.find({block, value}); known != names_.end()) {
        name = known->second;
      } else if (!before_.Dominates(homes_.at(value), block) && !dispatchers_.contains(block)) {
        // No path that the program takes leads from here to a use.
        name = "poison";
      } else if (blocks_[block].predecessors.size() > 1) {
        name = incomplete_.emplace_back(Place(block, value), function_.NewPhi(type)).second.name;
      }
      if (name != value) break;
    }
    for (const std::size_t later : passed) names_[{later, value}] = name;
    return name;
  }

  std::string Repaired(std::size_t block, std::string_view line) {
    // Debug records, the cases of a switch and the targets of an invoke need no dominance.
    if (line.starts_with("   ")) return std::string(line);
    std::string result(line.substr(0, 2 + DefinedValue(line).size()));
    line.remove_prefix(result.size());
    for (std::size_t at = 0; at < line.size();) {
      const std::string token(FirstToken(line.substr(at)));
      if (IsLost(block, token)) {
        const bool is_callee = line.substr(at + token.size()).starts_with('(');
        result += ValueIn(block, token, is_callee ? "ptr" : TypeOfNextOperand(line.substr(0, at)));
      } else {
        result += token;
      }
      at += token.size();
    }
    return result;
  }

  IrFunction& function_;
  std::vector<IrBlock>& blocks_;
  const std::set<std::size_t>& dispatchers_;
  const ValueHomes& homes_;
  const IrDominators& before_;
  const IrDominators after_;
  std::map<Place, std::string> names_;
  std::deque<std::pair<Place, IrPhi>> incomplete_;
};

}  // namespace

void RerouteKeepingValues(IrFunction& function, const std::set<std::size_t>& dispatchers,
                          const std::function<void()>& reroute) {
  const ValueHomes homes = FindValueHomes(function);
  const IrDominators before(function.blocks());
  reroute();
  PhiInserter(function, dispatchers, homes, before).Run();
}

}  // namespace backtab
