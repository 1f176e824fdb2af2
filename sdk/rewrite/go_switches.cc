#include "go_switches.h"

#include <algorithm>
#include <utility>

#include "go_code.h"
#include "memory_access.h"
#include "module_writer.h"

namespace backtab {
namespace {

using enum GoEvent;

// In a name, Go's linker has replaced all punctuation but dots by underscores.
bool StartsWithAny(std::string_view name, std::initializer_list<std::string_view> prefixes) {
  return std::ranges::any_of(prefixes, [&](auto prefix) { return name.starts_with(prefix); });
}

// The standard packages that mostly work on data of their own, unlike bytes, slices or context.
bool IsLibrary(std::string_view name) {
  constexpr std::string_view kRoots =
      " compress crypto encoding fmt hash html internal io iter log mime net os reflect regexp"
      " runtime strconv sync syscall testing text time type unicode unique vendor weak ";
  const std::string root(name.substr(0, name.find_first_of("._")));
  return kRoots.find(' ' + root + ' ') != std::string_view::npos ||
         name.find('.') == std::string_view::npos;
}

class SwitchWriter : ModuleReader {
 public:
  SwitchWriter(std::string_view body, std::uint64_t index, std::string_view name,
               GoSwitches& switches)
      : ModuleReader(body), index_(index), name_(name), switches_(switches) {}

  std::string Run() {
    ReadLocals();
    ReadInstructions(module_.size());
    return out_.append(module_, copied_);
  }

 private:
  static constexpr std::uint8_t kWrap = 0xa7;

  void ReadSection(const Section& /*section*/) override {}

  void ReadInstruction(std::size_t place, std::uint8_t opcode) override {
    if (has_accesses_ && !blocks_.empty()) ReadAccess(place, opcode);
    if (opcode == kCall) return ReadCall(place, Number());
    if (opcode == kBranchTable) {
      List([&] { blocks_.push_back(Number()); });
      blocks_.push_back(Number());
      depth_ = 0;
      return;
    }
    Operands(opcode);
    if (opcode >= kBlock && opcode <= kIf) ++depth_;
    if (opcode != kEnd || depth_-- > 0) return;
    depth_ = 0;
    if (std::exchange(follows_go_, false)) WritePoint(position_, kGo);
    ++next_block_;
  }

  void ReadCall(std::size_t place, std::uint64_t callee) {
    const auto event = callee < switches_.events.size() ? switches_.events[callee] : std::nullopt;
    if (!event || (event == kStart && name_ != "runtime.execute")) return;
    if (event >= kStart) return WritePoint(place, *event);
    if (StartsWithAny(name_, {"runtime.", "internal_"})) return;
    follows_go_ = event == kGo;
    if (follows_go_) return;
    // A call of package sync is one step, but sync.Locker and sync.Cond reach mutexes through it.
    const bool is_sync = StartsWithAny(name_, {"sync.", "sync_atomic."});
    if (!is_library_ || event == kSystemCall || (is_sync && event >= kLock)) {
      WritePoint(place, *event);
    } else if (!is_sync && event != kUnlock) {
      WritePoint(place, kInLibrary);
    }
  }

  // Only the stack pointer has 32 bits, so an address that was not narrowed is in the frame.
  void ReadAccess(std::size_t place, std::uint8_t opcode) {
    const bool is_narrowed = last_[0] == kWrap && last_[1] != kGlobalGet;
    last_ = {opcode, last_[0]};
    const std::optional<MemoryAccess> access = MemoryAccessAt(module_, place);
    const bool reads = access && access->only_reads();
    if (!reads) has_target_ = (has_target_ || is_narrowed) && opcode != kIf;
    if (!access || !(reads ? is_narrowed : std::exchange(has_target_, false))) return;
    CopyUpTo(place);
    AppendConstant(out_, static_cast<std::int32_t>(access->offset));
    WriteSite(reads ? kRead : kWrite);
    WriteProgramCounter();
    AppendInstruction(out_, kCall, switches_.before_access(access->operands));
  }

  void WritePoint(std::size_t place, GoEvent event) {
    CopyUpTo(place);
    AppendInstruction(out_, kGlobalGet, switches_.enabled);
    AppendBytes(out_, {kIf, kNoResult});
    if (event == kGo) AppendConstant(out_, 0);
    WriteSite(event);
    if (event == kGo) WriteProgramCounter();
    AppendInstruction(out_, kCall, event == kGo ? switches_.point : switches_.before_call);
    AppendBytes(out_, {kEnd});
  }

  void WriteSite(GoEvent event) {
    AppendConstant(out_, ++switches_.sites << 5 | static_cast<int>(event));
  }

  // That which a call at the end of the present block would return to.
  void WriteProgramCounter() {
    const auto place = static_cast<std::int64_t>(kGoFirstPlace + index_);
    const auto counter = std::ranges::lower_bound(blocks_, next_block_) - blocks_.begin();
    AppendBytes(out_, {kI64Constant});
    AppendSignedNumber(out_, place << 16 | counter);
  }

  void CopyUpTo(std::size_t place) {
    out_.append(module_, copied_, place - copied_);
    copied_ = place;
  }

  const std::uint64_t index_;
  const std::string_view name_;
  GoSwitches& switches_;
  const bool is_library_ = IsLibrary(name_);
  const bool has_accesses_ =
      switches_.before_access &&
      (!is_library_ || StartsWithAny(name_, {"runtime.map", "internal_runtime_maps."}));
  std::string out_;
  std::size_t copied_ = 0;
  // The basic block of each value of the program counter.
  std::vector<std::uint64_t> blocks_;
  std::uint64_t next_block_ = 0;
  int depth_ = 0;                       // within the basic block
  std::array<std::uint8_t, 2> last_{};  // opcodes, the latest first
  bool has_target_ = false;             // whether an address waits for its store
  bool follows_go_ = false;
};

}  // namespace

std::optional<GoEvent> GoEventOf(std::string_view callee) {
  const auto is = [&](auto... prefixes) { return StartsWithAny(callee, {prefixes...}); };
  if (callee == "runtime.newproc") return kGo;
  if (callee == "runtime.gogo") return kStart;
  if (callee == "runtime.mstart1") return kThread;
  if (callee == "runtime.entersyscall") return kSystemCall;
  if (callee == "internal_runtime_exithook.Run") return kExit;
  // Gosched is usually inlined.
  if (is("runtime.Gosched", "runtime.mcall")) return kYield;
  if (is("runtime.chan", "runtime.closechan", "runtime.select", "reflect.Select")) return kChannel;
  if (is("time.Sleep", "time.stopTimer", "time.resetTimer", "time.__Timer_.")) return kTimer;
  if (is("sync_atomic.")) return kAtomic;
  if (!is("sync.", "internal_sync.")) return std::nullopt;
  if (callee.ends_with(".Lock") || callee.ends_with(".RLock")) return kLock;
  return callee.ends_with("Unlock") ? kUnlock : kSync;
}

std::string WithGoSwitches(std::string_view body, std::uint64_t index, std::string_view name,
                           GoSwitches& switches) {
  return SwitchWriter(body, index, name, switches).Run();
}

}  // namespace backtab
