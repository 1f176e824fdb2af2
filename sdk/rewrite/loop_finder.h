// Finds the loops of each function, and what the preemption pass needs to know about them.

#ifndef BACKTAB_SDK_REWRITE_LOOP_FINDER_H_
#define BACKTAB_SDK_REWRITE_LOOP_FINDER_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "loop_shape.h"
#include "module_editor.h"

namespace backtab {

class LoopFinder : protected ModuleEditor {
 protected:
  // A call, a memory access or a constant: an instruction that can move to a function of its own.
  struct Movable {
    std::size_t begin;
    std::size_t end;
  };

  struct Loop {
    std::size_t begin = 0;  // the `loop` instruction
    std::size_t body = 0;
    std::size_t end = 0;
    bool has_calls = false;
    bool has_inner_loop = false;
    LoopShape shape = LoopShape::kOther;
    // Where its first branch to the head is, if it only polls until there. Compilers merge an inner
    // loop that comes first with the outer one.
    std::optional<std::size_t> polling_branch;
    // Whether it holds a large switch, as the main loop of an interpreter does.
    bool is_interpreter = false;
    std::vector<Movable> movables;  // those that run in every iteration
    // Calls and loads. An iteration that has any, outside inner loops that are not bounded, also
    // has one of these.
    std::vector<Movable> reads;
  };

  using ModuleEditor::ModuleEditor;

  // Called for each loop, inner ones first.
  virtual void Found(const Loop& loop) = 0;

  void ReadFunction(std::size_t place, std::size_t end) override;
  void ReadInstruction(std::size_t place, std::uint8_t opcode) override;

 private:
  struct OpenLoop {
    Loop loop;
    std::size_t depth = 0;                      // its index in `skipped_`
    std::vector<LoopInstruction> instructions;  // as long as its shape can be told
    bool follows_read = false;                  // on every path to this place
  };

  void ReadOperands(std::size_t place, LoopInstruction& instruction);
  void ReadBranchTable(LoopInstruction& instruction);
  void ReadBranchTarget(LoopInstruction& instruction);
  void CloseBlock();
  void NoteInLoop(std::size_t place, const LoopInstruction& instruction);

  // For each open block, whether a branch may have skipped the rest of it.
  std::vector<bool> skipped_;
  std::vector<OpenLoop> loops_;
};

}  // namespace backtab

#endif  // BACKTAB_SDK_REWRITE_LOOP_FINDER_H_
