#include "shared_memory_use.h"

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include "go_code.h"
#include "operand_tracker.h"

namespace backtab {
namespace {

// Linux's values.
constexpr std::uint32_t kProtectWrite = 2;
constexpr std::uint32_t kMapShared = 1;
constexpr std::uint32_t kMapPrivate = 2;
constexpr std::uint32_t kMapFixed = 0x10;
constexpr std::uint32_t kMapAnonymous = 0x20;

// Takes the protection or 0 if it is unknown, and the flags that are certain. A mapping without
// access is there to be made writable.
bool MayBeSharedAndWritable(std::uint32_t protection, std::uint32_t flags) {
  return (flags & (kMapShared | kMapPrivate)) != kMapPrivate &&
         (protection == 0 || (protection & kProtectWrite) != 0);
}

class SharedMappingFinder : OperandTracker {
 public:
  SharedMappingFinder(std::string_view module, const Symbols& symbols, bool only_files)
      : OperandTracker(module), symbols_(symbols), only_files_(only_files) {}

  bool Run() {
    std::optional<std::uint64_t> mmap = symbols_.FindFunction("__mmap");
    if (!mmap) mmap = symbols_.FindFunction("mmap");
    if (!mmap) return false;
    mmap_ = *mmap;
    if (!Open() || !ReadFunctions()) return false;
    // SQLite takes the address, but stores only to small mappings.
    if (found_ || only_files_) return found_;
    return std::ranges::count(ReadTableEntries(), mmap_, &TableEntry::function) > 0;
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
    constexpr std::uint32_t kLargestSmallMapping = 64 << 10;
    const Operand size = OperandBelow(4).value_or(Operand{});
    const Operand protection = OperandBelow(3).value_or(Operand{});
    const Operand flags = OperandBelow(2).value_or(Operand{});
    // A descriptor that is a constant is 0 or -1, and only fills the place.
    const bool is_anonymous = (flags.ones & kMapAnonymous) != 0 ||
                              OperandBelow(1).value_or(Operand{}).kind == Operand::kConstant;
    if (only_files_ && is_anonymous) return false;
    const bool is_small = size.kind == Operand::kConstant && size.constant <= kLargestSmallMapping;
    return !is_small &&
           MayBeSharedAndWritable(protection.kind == Operand::kConstant ? protection.constant : 0,
                                  flags.ones);
  }

  const Symbols& symbols_;
  const bool only_files_;
  std::uint64_t mmap_ = 0;
  bool found_ = false;
};

// Go stores the arguments of a call to its stack, a word for each.
class GoMappingFinder : OperandTracker {
 public:
  explicit GoMappingFinder(std::string_view module) : OperandTracker(module) {}

  bool Run() {
    if (!Open()) return false;
    for (const std::string_view name : FunctionNames()) kinds_.push_back(KindOf(name));
    // A function that is linked without a direct call is called as a value.
    uncalled_ = kinds_;
    return ReadFunctions() && (found_ || std::ranges::count(uncalled_, kMmap) > 0);
  }

 private:
  // kMmap has the protection in word 3, as has kAnyCall. The flags follow it.
  enum Kind : std::uint8_t { kOther, kWrapper, kMmap, kMmapInWord4, kAnyCall };

  static Kind KindOf(std::string_view name) {
    constexpr std::string_view kUnix = "golang.org_x_sys_unix.";
    const std::size_t at = name.find(kUnix);
    if (at == std::string_view::npos && !name.starts_with("syscall.")) return kOther;
    if (name.ends_with("mapper_.Mmap") || name.ends_with(".MmapPtr")) return kMmapInWord4;
    if (name.ends_with(".Mmap")) return kMmap;
    return name.ends_with("Syscall6") ? kAnyCall : kWrapper;
  }

  void ReadFunction(std::size_t place, std::size_t end) override {
    if (found_ || function_ >= kinds_.size() || kinds_[function_] != kOther)
      return Skip(end - position_);
    OperandTracker::ReadFunction(place, end);
  }

  void ReadInstruction(std::size_t place, std::uint8_t opcode) override {
    constexpr std::uint8_t kI64Store = 0x37;
    const std::uint64_t value = std::exchange(constant_, 0);
    if (opcode == kI64Constant) constant_ = static_cast<std::uint64_t>(SignedNumber());
    if (opcode >= kLocalGet && opcode <= kLocalTee) {
      const std::uint64_t local = Number();
      if (local < locals_.size() && opcode != kLocalGet) locals_[local] = value;
      if (local < locals_.size() && opcode != kLocalSet) constant_ = locals_[local];
    }
    if (opcode == kEnd) locals_ = {};
    if (opcode == kI64Store) ReadArgument(value);
    if (const std::uint64_t callee = opcode == kCall ? Number() : kinds_.size();
        callee < kinds_.size()) {
      found_ |= MayStore(kinds_[callee]);
      uncalled_[callee] = kOther;
    }
    // Only constants tell an inlined MmapPtr from other calls.
    found_ |= opcode == kCallIndirect && has_mmap_ptr_ && words_[2] == (1 | kProtectWrite) &&
              (words_[3] & 0xff & ~kMapFixed) == kMapShared;
    if (opcode == kCall || opcode == kCallIndirect) words_ = {};
    position_ = place + 1;
    OperandTracker::ReadInstruction(place, opcode);
  }

  void ReadArgument(std::uint64_t value) {
    constexpr std::uint64_t kFirstReturnAddress = kGoFirstPlace << 16;
    const Operand address = OperandBelow(1).value_or(Operand{});
    Number();
    const std::uint64_t word = (address.constant + Number()) / sizeof value;
    if (address.kind == Operand::kLocal && word < words_.size() && value < kFirstReturnAddress)
      words_[word] = static_cast<std::uint32_t>(value);
  }

  bool MayStore(Kind callee) const {
    constexpr std::uint32_t kNumberOfMmap = 222;
    if (callee < kMmap || (callee == kAnyCall && words_[0] != kNumberOfMmap)) return false;
    const std::size_t protection = callee == kMmapInWord4 ? 4 : 3;
    const std::uint32_t flags = words_[protection + 1];
    return (flags & kMapAnonymous) == 0 && MayBeSharedAndWritable(words_[protection], flags);
  }

  // The tables for stack traces also name inlined functions.
  const bool has_mmap_ptr_ = module_.find("/unix.MmapPtr") != std::string_view::npos;
  std::vector<Kind> kinds_;
  std::vector<Kind> uncalled_;
  // What the last instruction has pushed, the registers and the arguments so far. 0 stands for
  // unknown.
  std::uint64_t constant_ = 0;
  std::array<std::uint64_t, 2 + kGoRegisters> locals_{};
  std::array<std::uint32_t, 6> words_{};
  bool found_ = false;
};

}  // namespace

bool MayShareMemory(std::string_view module, const Symbols& symbols) {
  return symbols.FindFunction("shmat") || SharedMappingFinder(module, symbols, false).Run();
}

bool MayStoreToFiles(std::string_view module, const Symbols& symbols) {
  return SharedMappingFinder(module, symbols, true).Run();
}

bool GoMayStoreToFiles(std::string_view module) { return GoMappingFinder(module).Run(); }

}  // namespace backtab
