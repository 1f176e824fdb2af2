// A function of LLVM's textual IR as a control-flow graph, for edits that add blocks or edges.

#ifndef BACKTAB_SDK_DRIVER_IR_FUNCTION_H_
#define BACKTAB_SDK_DRIVER_IR_FUNCTION_H_

#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace backtab {

// The start of the names that edits add.
inline constexpr std::string_view kAddedName = "%backtab.";

struct IrPhi {
  std::string name;
  std::string type;
  // Values, each with the label of its predecessor.
  std::vector<std::pair<std::string, std::string>> incoming;
};

// The catchswitch, catchpad or cleanuppad with which a block begins.
struct IrPad {
  std::string token;
  // The token of the enclosing pad, or "none".
  std::string parent;
};

struct IrBlock {
  std::optional<IrPad> Pad() const;
  // The last instruction, which may have several lines.
  std::string_view Terminator() const;
  // The token of the handler that the block leaves by catchret, or "".
  std::string EndedHandler() const;

  std::string label;  // as in an operand, with its "%"
  std::vector<IrPhi> phis;
  std::string code;
  std::vector<std::size_t> successors;  // once for each edge
  std::set<std::size_t> predecessors;
};

class IrFunction {
 public:
  // Gets a loop's entries and blocks. Returns its header, or nothing to end the search.
  using LoopVisitor = std::function<std::optional<std::size_t>(
      const std::vector<std::size_t>& entries, std::set<std::size_t>& loop)>;

  IrFunction() : blocks_(1), order_(1) {}

  // Takes the lines between the function's braces. ConnectAll must follow the last.
  void Read(std::string_view line);
  void ConnectAll();
  void Write(std::string& text) const;

  std::vector<IrBlock>& blocks() { return blocks_; }
  // Only the first block can lack a label, so an unknown one is its number.
  std::size_t BlockOf(const std::string& label) const;

  // Gives the first block a name if it has none.
  const std::string& LabelOf(std::size_t block);
  // In all instructions and phis, apart from the value's definition as a phi.
  void ReplaceUses(const std::string& value, const std::string& replacement);

  // Visits each loop before those inside it. Returns whether the search was complete.
  bool ForEachLoop(const LoopVisitor& visit);

  std::size_t AddBlock();
  // Moves a block's terminator to a new block, to which it then branches.
  std::size_t SplitAtTerminator(std::size_t block);
  // Puts a new block on the edge to a block's first successor.
  std::size_t SplitFirstEdge(std::size_t block);
  std::string NewValue() { return prefix_ + "value" + std::to_string(values_++); }
  IrPhi NewPhi(const std::string& type) { return {NewValue(), type, {}}; }
  // Updates the edges after a change of the block's code.
  void Connect(std::size_t block);
  // Makes `from` branch to `route` instead of `entry`, and leaves the phis alone.
  void Redirect(std::size_t from, std::size_t entry, std::size_t route);

 private:
  std::vector<std::set<std::size_t>> FindLoops(std::size_t header,
                                               const std::set<std::size_t>& region);
  void ReplaceInPhis(std::size_t block, std::size_t predecessor, std::size_t replacement);

  std::vector<IrBlock> blocks_;
  // The blocks as they are written. Numbered values must stay in ascending order.
  std::vector<std::size_t> order_;
  std::map<std::string, std::size_t> by_label_;
  std::set<std::size_t> unreachable_;
  // Of new names. It differs from that of any earlier edit.
  std::string prefix_{kAddedName};
  std::size_t values_ = 0;
};

// Returns `module` after `edit` has seen each function whose body contains `sign`. It returns
// whether it has changed the function.
std::string WithEditedFunctions(std::string_view module, std::string_view sign,
                                const std::function<bool(IrFunction&)>& edit);

}  // namespace backtab

#endif  // BACKTAB_SDK_DRIVER_IR_FUNCTION_H_
