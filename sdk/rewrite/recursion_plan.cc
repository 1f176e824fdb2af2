#include "recursion_plan.h"

#include <algorithm>
#include <cstddef>
#include <optional>
#include <utility>

namespace backtab {
namespace {

// A check pays in advance for the deepest path to the next one. That is the *debt* of its callee,
// in bytes of the engine's stack. Few checks make a program fast, but small debts keep a recursion
// from paying for a path that it does not take.
class DepthPlanner {
 public:
  explicit DepthPlanner(const CallGraph& graph)
      : graph_(graph),
        edges_(graph.size()),
        is_in_chain_(graph.size()),
        is_common_(graph.size()),
        debts_(graph.size()),
        prepaid_(graph.size()) {
    for (std::size_t node = 0; node < graph.size(); ++node) {
      for (const Call& call : graph[node].calls) edges_[node].push_back({&call});
    }
  }

  std::vector<DepthCheck> Run(bool may_check_indirect_calls) {
    KeepCycles();
    CheckCallsOutOfChains();
    CheckCheapCalls();
    if (may_check_indirect_calls) CheckCallsOfCommonTypes();
    CheckEntriesInCycles();
    Search([&](std::size_t caller, Edge& edge) { Check(caller, edge); },
           [&](std::size_t node) { SumDebt(node); });

    std::vector<DepthCheck> checks;
    ForEachEdge([&](std::size_t caller, const Edge& edge) {
      if (!edge.is_checked) return;
      const std::int64_t debt = kFrameOfCheck + debts_[edge.callee()] - prepaid_[caller];
      // Rounded up.
      const std::int64_t bytes =
          (debt + (debt > 0 ? kEngineBytesPerByte - 1 : 0)) / kEngineBytesPerByte;
      checks.push_back({*edge.call, bytes});
    });
    return checks;
  }

 private:
  static constexpr std::int64_t kFrameOfCheck = 64;
  // A callee with a greater debt gets a check. All indirect calls of a type bear its greatest one.
  static constexpr std::int64_t kGreatestDebt = 1024;
  static constexpr std::int64_t kGreatestDebtInTable = 512;
  // A check of such an entry comes right after that of the call, so few should need one.
  static constexpr std::int64_t kGreatestDebtOfCommonEntry = 1536;
  // A type is *common* if this many of its entries are in cycles.
  static constexpr std::ptrdiff_t kEntriesOfCommonType = 32;

  struct Edge {
    const Call* call;
    bool is_checked = false;

    std::size_t callee() const { return call->callee; }
  };

  template <typename Visit>
  void ForEachEdge(const Visit& visit) {
    for (std::size_t caller = 0; caller < edges_.size(); ++caller) {
      for (Edge& edge : edges_[caller]) visit(caller, edge);
    }
  }

  void Check(std::size_t caller, Edge& edge) const {
    if (is_in_chain_[caller]) return;
    edge.is_checked = edge.call->kind != CallKind::kIndirect || is_common_[edge.callee()];
  }

  // A depth-first search along the calls without a check. `close` gets those that close a cycle,
  // and `finish` each node after its callees.
  template <typename Close, typename Finish>
  void Search(const Close& close, const Finish& finish) {
    enum State : std::uint8_t { kNew, kOnPath, kFinished };
    std::vector<State> states(edges_.size(), kNew);
    std::vector<std::pair<std::size_t, std::size_t>> path;  // nodes, and their next edges
    for (std::size_t root = 0; root < edges_.size(); ++root) {
      if (states[root] == kNew) path.emplace_back(root, 0);
      while (!path.empty()) {
        const std::size_t node = path.back().first;
        states[node] = kOnPath;
        if (path.back().second == edges_[node].size()) {
          states[node] = kFinished;
          finish(node);
          path.pop_back();
        } else if (Edge& edge = edges_[node][path.back().second++]; !edge.is_checked) {
          if (states[edge.callee()] == kOnPath) close(node, edge);
          if (states[edge.callee()] == kNew) path.emplace_back(edge.callee(), 0);
        }
      }
    }
  }

  // Kosaraju's algorithm. Two nodes get the same number if a cycle without checks has both.
  std::vector<std::size_t> FindComponents() {
    std::vector<std::size_t> finished;
    Search([](std::size_t, Edge&) {}, [&](std::size_t node) { finished.push_back(node); });
    std::vector<std::vector<std::size_t>> callers(edges_.size());
    ForEachEdge([&](std::size_t caller, const Edge& edge) {
      if (!edge.is_checked) callers[edge.callee()].push_back(caller);
    });
    const std::size_t none = edges_.size();
    std::vector<std::size_t> components(edges_.size(), none);
    for (; !finished.empty(); finished.pop_back()) {
      for (std::vector<std::size_t> pending = {finished.back()}; !pending.empty();) {
        const std::size_t node = pending.back();
        pending.pop_back();
        if (components[node] != none) continue;
        components[node] = finished.back();
        pending.insert(pending.end(), callers[node].begin(), callers[node].end());
      }
    }
    return components;
  }

  void KeepCycles() {
    const std::vector<std::size_t> components = FindComponents();
    for (std::size_t caller = 0; caller < edges_.size(); ++caller) {
      std::erase_if(edges_[caller], [&](const Edge& edge) {
        return components[edge.callee()] != components[caller];
      });
    }
  }

  // A check is a function, which would make a chain of tail calls grow the stack. So all calls that
  // leave a chain get one, which pays for the caller's frame as well. A chain thus has no debt, and
  // a large coroutine costs other functions of its type nothing.
  void CheckCallsOutOfChains() {
    ForEachEdge([&](std::size_t caller, const Edge& edge) {
      if (edge.call->kind != CallKind::kTail) return;
      is_in_chain_[caller] = true;
      is_in_chain_[edge.callee()] = true;
    });
    ForEachEdge([&](std::size_t caller, Edge& edge) {
      if (!is_in_chain_[caller]) return;
      const CallKind kind = edge.call->kind;
      edge.is_checked =
          kind == CallKind::kTableEntry ? !is_in_chain_[edge.callee()] : kind != CallKind::kTail;
      prepaid_[caller] = -graph_[caller].engine_frame;
    });
  }

  // Most functions of a large program are in a cycle only because they can report an error.
  void CheckCheapCalls() {
    ForEachEdge([&](std::size_t caller, Edge& edge) {
      if (edge.call->kind == CallKind::kFailing ||
          graph_[edge.callee()].memory_frame >= kLargeFrame) {
        Check(caller, edge);
      }
    });
  }

  // An interpreter has thousands of functions of a few types in its table. Checks of the calls
  // are far fewer than checks of those entries, and soon run as optimized code. Other types keep
  // their calls, which engines optimize one by one, and their harmless entries stay unchecked.
  void CheckCallsOfCommonTypes() {
    const std::vector<std::size_t> components = FindComponents();
    for (std::size_t node = 0; node < edges_.size(); ++node) {
      const auto is_entry_in_cycle = [&](const Edge& edge) {
        return edge.call->kind == CallKind::kTableEntry && !edge.is_checked &&
               components[edge.callee()] == components[node];
      };
      is_common_[node] =
          std::ranges::count_if(edges_[node], is_entry_in_cycle) >= kEntriesOfCommonType;
    }
    ForEachEdge([&](std::size_t caller, Edge& edge) {
      if (edge.call->kind == CallKind::kIndirect) Check(caller, edge);
    });
  }

  // After this, each cycle that is left has only tail calls, or can be checked at any call.
  void CheckEntriesInCycles() {
    const std::vector<std::size_t> components = FindComponents();
    ForEachEdge([&](std::size_t caller, Edge& edge) {
      if (edge.call->kind == CallKind::kTableEntry &&
          components[caller] == components[edge.callee()]) {
        Check(caller, edge);
      }
    });
  }

  std::int64_t GreatestDebt(std::size_t caller, const Edge& edge) const {
    if (edge.call->kind != CallKind::kTableEntry) return kGreatestDebt;
    return is_common_[caller] ? kGreatestDebtOfCommonEntry : kGreatestDebtInTable;
  }

  void SumDebt(std::size_t node) {
    if (is_in_chain_[node]) return;
    std::optional<std::int64_t> deepest;
    for (Edge& edge : edges_[node]) {
      if (debts_[edge.callee()] > GreatestDebt(node, edge)) Check(node, edge);
      const std::int64_t debt = edge.is_checked ? 0 : debts_[edge.callee()];
      deepest = std::max(deepest.value_or(debt), debt);
    }
    prepaid_[node] = deepest.value_or(0);
    debts_[node] = graph_[node].engine_frame - graph_[node].memory_frame * kEngineBytesPerByte +
                   prepaid_[node];
  }

  const CallGraph& graph_;
  // All by node.
  std::vector<std::vector<Edge>> edges_;
  std::vector<bool> is_in_chain_;  // whether it makes or gets a tail call that is part of a cycle
  std::vector<bool> is_common_;
  std::vector<std::int64_t> debts_;
  std::vector<std::int64_t> prepaid_;  // the part of the debt that is for callees
};

}  // namespace

std::vector<DepthCheck> PlanDepthChecks(const CallGraph& graph, bool may_check_indirect_calls) {
  return DepthPlanner(graph).Run(may_check_indirect_calls);
}

}  // namespace backtab
