#include "go_switches.h"

#include <algorithm>
#include <array>
#include <ranges>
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

// Standard code that works on its caller's data.
bool IsUtility(std::string_view name) {
  return StartsWithAny(name, {"bufio.", "bytes.", "container_list.", "context.", "errors.", "maps.",
                              "math.", "math_big.", "math_bits.", "path.", "slices.", "sort.",
                              "strings.", "runtime.map", "internal_runtime_maps."});
}

// Standard code that works on data of its own. A module's name may begin like a standard package's.
bool IsLibrary(std::string_view name) {
  constexpr std::string_view kPrefixes =
      "compress_flate. crypto_internal_ crypto_tls. crypto_x509. encoding_json flag. fmt. "
      "internal_ io. iter. log. log_slog mime. net. net_http net_netip. net_textproto. net_url. "
      "os. os_exec. os_signal. reflect. regexp. regexp_syntax. runtime. runtime_ strconv. sync. "
      "sync_atomic. syscall. testing. time. type_. unicode unique. vendor_golang. weak.";
  const auto matches = [&](auto prefix) {
    return name.starts_with({prefix.begin(), prefix.end()});
  };
  return name.find('.') == std::string_view::npos ||
         std::ranges::any_of(std::views::split(kPrefixes, ' '), matches);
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
  static constexpr int kEventBits = 5;

  void ReadSection(const Section& /*section*/) override {}

  void ReadInstruction(std::size_t place, std::uint8_t opcode) override {
    if (has_accesses_ && !blocks_.empty()) ReadAccess(place, opcode);
    if (opcode == kCall || opcode == kCallIndirect) WriteCaller(place);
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
    if (is_runtime_) return;
    follows_go_ = event == kGo;
    if (follows_go_) return;
    // A call of package sync is one step, but sync.Locker and sync.Cond reach mutexes through it.
    if (!is_library_ || event == kSystemCall || (is_sync_ && event >= kLock)) {
      WritePoint(place, *event);
    } else if (!is_sync_ && event != kUnlock) {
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
    const std::int32_t sign = is_for_caller_ && event != kUnlock && event != kGo ? INT32_MIN : 0;
    AppendConstant(out_, sign | ++switches_.sites << kEventBits | static_cast<int>(event));
  }

  void WriteCaller(std::size_t place) {
    if (!switches_.before_access || is_for_caller_ || is_runtime_) return;
    CopyUpTo(place);
    const std::uint64_t hash = ((index_ << 16) + place) * 0x9e37'79b9'7f4a'7c15U >> 38;
    AppendConstant(out_, is_library_ ? 0 : static_cast<std::int32_t>((hash | 1) << kEventBits));
    AppendInstruction(out_, kGlobalSet, switches_.caller);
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
  const bool is_sync_ = StartsWithAny(name_, {"sync.", "sync_atomic."});
  const bool is_runtime_ = StartsWithAny(name_, {"runtime.", "internal_"});
  const bool has_accesses_ = switches_.before_access && (!is_library_ || IsUtility(name_));
  const bool is_for_caller_ = switches_.before_access && (is_sync_ || IsUtility(name_));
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
