#include "shared_memory_use.h"

#include <algorithm>

#include "operand_tracker.h"

namespace backtab {
namespace {

class SharedMappingFinder : OperandTracker {
 public:
  SharedMappingFinder(std::string_view module, const Symbols& symbols, std::uint64_t mmap)
      : OperandTracker(module), symbols_(symbols), mmap_(mmap) {}

  bool Run() {
    if (!Open() || !ReadFunctions()) return false;
    return found_ || std::ranges::count(ReadTableEntries(), mmap_, &TableEntry::function) > 0;
  }

 private:
  // The C library shares only the page of a named semaphore.
  void ReadFunction(std::size_t place, std::size_t end) override {
    const auto origin = symbols_.functions().find(function_);
    const bool is_library = origin != symbols_.functions().end() &&
                            origin->second.file.find("/libc.a(") != std::string_view::npos;
    if (found_ || is_library) return Skip(end - position_);
    OperandTracker::ReadFunction(place, end);
  }

  void ReadInstruction(std::size_t place, std::uint8_t opcode) override {
    if ((opcode == kCall || opcode == kReturnCall) && Number() == mmap_) found_ |= MayShare();
    position_ = place + 1;
    OperandTracker::ReadInstruction(place, opcode);
  }

  bool MayShare() const {
    // Linux's values.
    constexpr std::uint32_t kWritable = 2;
    constexpr std::uint32_t kShared = 1;
    constexpr std::uint32_t kPrivate = 2;
    constexpr std::uint32_t kLargestSmallMapping = 64 << 10;
    const Operand size = OperandBelow(4).value_or(Operand{});
    const Operand protection = OperandBelow(3).value_or(Operand{});
    const Operand flags = OperandBelow(2).value_or(Operand{});
    // A mapping without access is there to be made writable.
    const bool is_read_only = protection.kind == Operand::kConstant && protection.constant != 0 &&
                              (protection.constant & kWritable) == 0;
    const bool is_small = size.kind == Operand::kConstant && size.constant <= kLargestSmallMapping;
    return (flags.ones & (kShared | kPrivate)) != kPrivate && !is_read_only && !is_small;
  }

  const Symbols& symbols_;
  const std::uint64_t mmap_;
  bool found_ = false;
};

}  // namespace

bool MayShareMemory(std::string_view module, const Symbols& symbols) {
  if (symbols.FindFunction("shmat")) return true;
  std::optional<std::uint64_t> mmap = symbols.FindFunction("__mmap");
  if (!mmap) mmap = symbols.FindFunction("mmap");
  return mmap && SharedMappingFinder(module, symbols, *mmap).Run();
}

}  // namespace backtab
