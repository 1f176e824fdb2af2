#include "handler_loops.h"

#include <algorithm>

#include "ir_function.h"
#include "ssa_repair.h"

namespace backtab {
namespace {

// With several entries, the loops that LLVM makes of a loop can begin at any of its blocks.
bool MayEnterLoopByHandler(IrFunction& function) {
  const auto is_pad = [&](std::size_t block) { return function.blocks()[block].Pad().has_value(); };
  return !function.ForEachLoop([&](const auto& entries, auto& loop) -> std::optional<std::size_t> {
    if (is_pad(entries[0])) return std::nullopt;
    if (entries.size() == 1) return entries[0];
    if (std::ranges::any_of(loop, is_pad)) return std::nullopt;
    loop.clear();
    return entries[0];
  });
}

// The blocks in loops that end with `catchret`, by the first block of the code that they return to.
std::map<std::size_t, std::vector<std::size_t>> HandlerEndsInLoops(IrFunction& function) {
  const std::vector<IrBlock>& blocks = function.blocks();
  std::map<std::string, std::string> parents;
  std::map<std::string, std::size_t> starts = {{"none", 0}};
  for (std::size_t i = 0; i < blocks.size(); ++i) {
    if (const std::optional<IrPad> pad = blocks[i].Pad()) {
      parents[pad->token] = pad->parent;
      starts[pad->token] = i;
    }
  }
  std::map<std::size_t, std::vector<std::size_t>> ends;
  function.ForEachLoop([&](const auto& entries, auto& loop) {
    for (const std::size_t block : std::exchange(loop, {})) {
      const std::string handler = blocks[block].EndedHandler();
      // The parent of a handler is its catchswitch.
      if (!handler.empty()) ends[starts[parents[parents[handler]]]].push_back(block);
    }
    return entries[0];
  });
  return ends;
}

// Leads each of `ends` to its successor by way of `dispatcher`, which so far only branches.
void DispatchHandlerEnds(IrFunction& function, std::size_t dispatcher,
                         const std::vector<std::size_t>& ends) {
  std::vector<IrBlock>& blocks = function.blocks();
  IrPhi number = function.NewPhi("i32");
  number.incoming.emplace_back("0", blocks[*blocks[dispatcher].predecessors.begin()].label);
  std::string code = "  switch i32 " + number.name + ", label " +
                     blocks[blocks[dispatcher].successors[0]].label + " [\n";
  for (const std::size_t end : ends) {
    const std::size_t target = blocks[end].successors[0];
    const std::string index = std::to_string(number.incoming.size());
    number.incoming.emplace_back(index, blocks[end].label);
    code += "    i32 " + index + ", label " + blocks[target].label + "\n";
    function.Redirect(end, target, dispatcher);
  }
  blocks[dispatcher].code = code + "  ]\n";
  blocks[dispatcher].phis.push_back(std::move(number));
  function.Connect(dispatcher);
}

}  // namespace

std::string WithoutLoopsEnteredByHandlers(std::string_view module) {
  return WithEditedFunctions(module, "  catchret ", [](IrFunction& function) {
    if (!MayEnterLoopByHandler(function)) return false;
    std::map<std::size_t, std::vector<std::size_t>> ends_by_dispatcher;
    std::set<std::size_t> dispatchers;
    for (auto& [start, ends] : HandlerEndsInLoops(function)) {
      function.SplitAtTerminator(start);
      const std::size_t dispatcher = function.SplitFirstEdge(start);
      // The dispatcher's successors must not have phis.
      for (const std::size_t end : ends) function.SplitFirstEdge(end);
      dispatchers.insert(dispatcher);
      ends_by_dispatcher[dispatcher] = std::move(ends);
    }
    RerouteKeepingValues(function, dispatchers, [&] {
      for (const auto& [dispatcher, ends] : ends_by_dispatcher)
        DispatchHandlerEnds(function, dispatcher, ends);
    });
    return true;
  });
}

}  // namespace backtab
