#include "threads.h"

#include <algorithm>
#include <cstddef>

#include "link_map.h"
#include "module_editor.h"
#include "module_writer.h"

namespace backtab {
namespace {

class StorageCompleter : ModuleEditor {
 public:
  StorageCompleter(std::string_view module, const Symbols& symbols)
      : ModuleEditor(module), symbols_(symbols) {}

  std::optional<std::string> Run() {
    if (!ReadModule()) return std::nullopt;
    const std::optional<std::uint64_t> base = symbols_.FindGlobal("__tls_base");
    if (base && *base < globals().size()) {
      const std::size_t mutability = globals()[*base].mutability;
      Splice(mutability, mutability + 1, {1});
    }
    // A shared kernel reaches the program through it.
    if (Seek(kTables)) AddExport("__indirect_function_table", kTableExport, 0);
    if (Seek(kData)) List([&] { ReadSegment(); });
    if (!understood_) return std::nullopt;
    return Write();
  }

 private:
  // The C library reserves four numbers behind a mark in its data.
  void ReadSegment() {
    constexpr std::string_view kMark("backtab:storage\0", 16);
    constexpr std::size_t kNumbersSize = 16;
    if (Number() == 0) ReadExpression();
    const std::string_view data = Text();
    // With the zeros, since a program may contain the mark as text. This driver does.
    const std::size_t mark = data.find(std::string(kMark).append(kNumbersSize, '\0'));
    if (mark == std::string_view::npos) return;

    // The linker does not report the alignment, but the block's address is a multiple of it.
    constexpr std::size_t kLargestAlignment = 4096;
    const Segment block = SegmentInMap(symbols_.link_map(), ".tdata");
    const std::size_t alignment =
        block.size == 0 ? 1 : std::min(block.address & (~block.address + 1), kLargestAlignment);
    const Segment constants = SegmentInMap(symbols_.link_map(), ".rodata");
    std::string numbers;
    for (const std::size_t number : {block.size, alignment, constants.address, constants.size}) {
      for (int shift = 0; shift < 32; shift += 8) numbers += static_cast<char>(number >> shift);
    }
    const std::size_t place = position_ - data.size() + mark + kMark.size();
    Splice(place, place + kNumbersSize, numbers);
  }

  const Symbols& symbols_;
};

class ThreadCompleter : ModuleEditor {
 public:
  ThreadCompleter(std::string_view module, const Symbols& symbols,
                  const std::set<std::uint64_t>& checked)
      : ModuleEditor(module),
        checked_(checked),
        stack_pointer_(symbols.FindGlobal("__stack_pointer")),
        storage_base_(symbols.FindGlobal("__tls_base")),
        move_stack_(symbols.FindFunction("__kernel_move_stack")) {}

  std::optional<std::string> Run() {
    if (!stack_pointer_ || !storage_base_ || !Open() || !ReadFunctions()) return std::nullopt;
    AddExport("__stack_pointer", kGlobalExport, *stack_pointer_);
    AddExport("__tls_base", kGlobalExport, *storage_base_);
    return Write();
  }

 private:
  void ReadFunction(std::size_t place, std::size_t end) override {
    has_frame_ = false;
    if (move_stack_ && function_ != move_stack_ && checked_.contains(function_)) {
      ModuleReader::ReadFunction(place, end);
    } else {
      position_ = end;
    }
  }

  void ReadInstruction(std::size_t place, std::uint8_t opcode) override {
    if (opcode == kGlobalGet) {
      has_frame_ |= Number() == stack_pointer_;
    } else if (opcode == kGlobalSet) {
      // What follows an addition releases a frame. A function that has not read the stack pointer
      // switches to another stack.
      if (Number() == stack_pointer_ && has_frame_ && before_ != kI32Add) CallMoveStack(place);
    } else {
      Operands(opcode);
    }
    before_ = opcode;
  }

  void CallMoveStack(std::size_t place) {
    std::string call;
    AppendInstruction(call, kCall, move_stack_.value_or(0), position_ - place - 1);
    if (keeps_offsets() && call.size() > position_ - place) understood_ = false;
    Replace(place, call);
  }

  const std::set<std::uint64_t>& checked_;
  const std::optional<std::uint64_t> stack_pointer_;
  const std::optional<std::uint64_t> storage_base_;
  const std::optional<std::uint64_t> move_stack_;
  bool has_frame_ = false;
  std::uint8_t before_ = 0;  // the previous opcode
};

}  // namespace

bool HasThreads(std::string_view link_map) {
  return LibraryFunctionsInMap(link_map).contains("pthread_create");
}

std::optional<std::string> WithThreadLocalStorage(std::string_view module, const Symbols& symbols) {
  return StorageCompleter(module, symbols).Run();
}

std::optional<std::string> WithThreads(std::string_view module, const Symbols& symbols,
                                       const std::set<std::uint64_t>& checked) {
  return ThreadCompleter(module, symbols, checked).Run();
}

}  // namespace backtab
