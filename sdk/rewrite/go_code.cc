#include "go_code.h"

#include <algorithm>
#include <vector>

#include "module_writer.h"

namespace backtab {
namespace {

class GoFunction : ModuleReader {
 public:
  GoFunction(std::string_view body, std::uint64_t index, const GoPoints& points)
      : ModuleReader(body),
        place_(kGoFirstPlace + static_cast<std::int32_t>(index)),
        points_(points),
        has_points_(index < points.in_function.size() && points.in_function[index]) {}

  std::optional<std::string> Run() {
    std::uint64_t local = 1;
    List([&] {
      const std::uint64_t end = local + Number();
      if (Byte() == kI64) {
        while (local < end && registers_.size() < kGoRegisters) registers_.push_back(local++);
      }
      local = end;
    });
    ReadInstructions(module_.size());
    if (!understood_) return std::nullopt;
    Replace(position_);
    if (has_loop_point_) AppendBytes(out_, {kEnd});
    if (has_points_ && frameless_entry_ && may_recurse_) InsertStackCheck(*frameless_entry_);
    return std::move(out_);
  }

 private:
  // In iterations of a loop. This also limits how deep a recursion gets between two points.
  static constexpr std::int32_t kCostOfCall = 16;
  // Copying or filling 32 bytes costs one iteration. Small constant sizes are free.
  static constexpr std::uint8_t kBytesPerIterationLog2 = 5;
  static constexpr std::uint64_t kMostFreeBytes = 1024;
  static constexpr std::uint8_t kI32AtMost = 0x4d;
  static constexpr std::uint8_t kI64AtMost = 0x58;
  static constexpr std::uint8_t kI64Add = 0x7c;
  static constexpr std::uint8_t kWrap = 0xa7;
  static constexpr std::uint8_t kExtend = 0xad;

  void ReadSection(const Section& /*section*/) override {}

  void ReadInstruction(std::size_t place, std::uint8_t opcode) override {
    if (opcode == kI32Constant) {
      const std::uint64_t value = Number();
      if (value > kMostFreeBytes) ChargeForBytes();
      return ReadJump(place, value);
    }
    if (opcode == kWrap) return ChargeForBytes();
    if (opcode == kBranchTable) return ReadSwitch();
    if (opcode == kEnd) return ReadEnd(place);
    if (opcode == kCall) return ReadCall();
    if (opcode == kCallIndirect) may_recurse_ = true;
    if (opcode == kGlobalGet && Sees({kGoClosure})) has_closure_ = true;
    if (opcode == kLocalGet && Takes({1, kGlobalGet, kGoroutine, kWrap, kFirstLoadOpcode, 2, 16})) {
      return ReadStackCheck(place);
    }
    if (opcode >= kBlock && opcode <= kIf) open_.push_back(place);
    Operands(opcode);
  }

  bool Sees(std::initializer_list<std::uint8_t> bytes) const {
    const auto as_byte = [](char each) { return static_cast<std::uint8_t>(each); };
    return std::ranges::equal(module_.substr(position_, bytes.size()), bytes, {}, as_byte);
  }

  // Reads these bytes if they come next.
  bool Takes(std::initializer_list<std::uint8_t> bytes) {
    const bool match = Sees(bytes);
    if (match) position_ += bytes.size();
    return match;
  }

  // Copies all up to `place`, and drops what was read since.
  void Replace(std::size_t place) {
    out_.append(module_, copied_, place - copied_);
    copied_ = position_;
  }

  void ReadCall() {
    const auto callee = static_cast<std::uint64_t>(SignedNumber());
    // Go's linker does not report a function without a body.
    if (callee >= points_.in_function.size()) {
      understood_ = false;
    } else if (Sees({kGlobalGet, kGoStackPointer, kLocalSet, 1, kBranchIf})) {  // no tail call
      may_recurse_ = may_recurse_ || points_.in_function[callee];
    }
  }

  // In front of memory.copy or memory.fill. The parameter is free, since each jump sets it.
  void ChargeForBytes() {
    if (!Sees({kBulkPrefix, 10}) && !Sees({kBulkPrefix, 11})) return;
    Replace(position_);
    AppendBytes(out_, {kLocalTee, 0});
    AppendInstruction(out_, kGlobalGet, points_.budget);
    AppendBytes(out_, {kLocalGet, 0, kI32Constant, kBytesPerIterationLog2, kI32ShiftRight});
    AppendInstruction(out_ += char{kI32Subtract}, kGlobalSet, points_.budget);
  }

  // Whether the first basic block, which comes next, lowers the stack pointer other than for a
  // call.
  bool SeesFrame() {
    const std::size_t start = position_;
    const bool lowers = Takes({kEnd, kLocalGet, 1, kI32Constant}) && Number() > 0 &&
                        Takes({kI32Subtract, kLocalTee, 1, kGlobalSet, kGoStackPointer});
    const bool calls = Takes({kLocalGet, 1, kI64Constant}) && SignedNumber() >> 16 == place_;
    position_ = start;
    return lowers && !calls;
  }

  // Go gives a function without a frame no check, although its calls push return addresses.
  void InsertStackCheck(std::size_t entry) {
    const std::string rest = out_.substr(entry);
    out_.resize(entry);
    WritePoint(kCostOfCall, "", points_.at_entry);
    AppendBytes(out_, {kLocalGet, 1, kGlobalGet, kGoroutine, kWrap, kFirstLoadOpcode, 2, 16});
    AppendBytes(out_, {kI32AtMost, kIf, kNoResult, kLocalGet, 1, kI32Constant, 8, kI32Subtract});
    AppendBytes(out_, {kGlobalSet, kGoStackPointer, kGlobalGet, kGoStackPointer, kI64Constant});
    AppendSignedNumber(out_, std::int64_t{place_} << 16);
    AppendAccess(out_, kFirstStoreOpcode, kI64, 0);
    AppendConstant(out_, 0);
    AppendInstruction(out_, kCall, has_closure_ ? points_.grow_with_closure : points_.grow);
    AppendBytes(out_, {kReturn, kEnd});
    out_ += rest;
  }

  // The runtime asks for preemption by raising the limit of the stack to nearly 2^32.
  void ReadStackCheck(std::size_t place) {
    Replace(place);
    frameless_entry_.reset();
    if (has_points_) WritePoint(kCostOfCall, "", points_.at_entry);
    const std::string_view limit = module_.substr(place + 2, position_ - place - 2);
    AppendBytes(out_, {kLocalGet, 1});
    if (!Takes({kI32Constant})) {
      out_ += limit;
      return;
    }
    // Go adds the size of a large frame in 32 bits, so the check would then always pass.
    AppendBytes(out_, {kExtend});
    AppendBytes(out_.append(limit), {kExtend, kI64Constant});
    AppendSignedNumber(out_, SignedNumber());
    AppendBytes(out_, {kI64Add, kI64AtMost});
    if (!Takes({kI32Add, kI32AtMost})) understood_ = false;
    copied_ = position_;
  }

  void ReadSwitch() {
    List([&] { cases_.push_back(open_.size() - 1 - Number()); });
    cases_.push_back(open_.size() - 1 - Number());
    cases_ahead_ = open_.size();
    const std::size_t around = cases_.back() - 1;
    if (around < open_.size() && module_[open_[around]] == kLoop) loop_ = around;
    if (!SeesFrame()) frameless_entry_ = position_ + 1;
  }

  // A jump forward need not go through the switch. That leaves the others for the point to count,
  // and saves more time than the points cost.
  void ReadJump(std::size_t place, std::uint64_t block) {
    if (!loop_ || !Takes({kLocalSet, 0, kBranch}) || open_.size() - 1 - Number() != loop_) return;
    const std::size_t level = cases_[std::min<std::uint64_t>(block, cases_.size() - 1)];
    if (level >= cases_ahead_) {
      has_loop_point_ = has_points_;
      return;
    }
    Replace(place);
    AppendInstruction(out_, kBranch, open_.size() - 1 - level);
  }

  void ReadEnd(std::size_t place) {
    if (open_.empty()) return;
    if (has_loop_point_ && open_.size() - 1 == loop_) WriteLoopPoint(place);
    open_.pop_back();
    cases_ahead_ = std::min(cases_ahead_, open_.size());
  }

  // The loop becomes a block with the point behind it, in a new loop around all. So each branch
  // keeps its operand. Nothing has been changed in front of the switch.
  void WriteLoopPoint(std::size_t place) {
    Replace(place);
    out_[open_.back()] = kBlock;
    out_.insert(open_.front(), std::string{kLoop, kI32});
    if (frameless_entry_) *frameless_entry_ += 2;
    AppendBytes(out_, {kUnreachable, kEnd});
    std::string arguments = {kLocalGet, 0};
    for (const std::uint64_t local : registers_) AppendInstruction(arguments, kLocalGet, local);
    for (std::size_t i = registers_.size(); i < kGoRegisters; ++i) AppendZero(arguments, kI64);
    WritePoint(1, arguments, points_.in_loop);
    AppendInstruction(out_, kBranch, open_.size() - 1);
  }

  void WritePoint(std::int32_t cost, std::string_view arguments, std::uint64_t callee) {
    AppendInstruction(out_, kGlobalGet, points_.budget);
    AppendConstant(out_, cost);
    AppendBytes(out_, {kI32Subtract});
    AppendInstruction(out_, kGlobalSet, points_.budget);
    AppendInstruction(out_, kGlobalGet, points_.budget);
    AppendBytes(out_, {kI32Constant, 0, kI32Less, kIf, kNoResult});
    AppendConstant(out_, place_);
    AppendInstruction(out_, kGlobalSet, points_.budget);
    AppendInstruction(out_.append(arguments), kCall, callee);
    AppendBytes(out_, {kEnd});
  }

  const std::int32_t place_;  // in the table
  const GoPoints& points_;
  const bool has_points_;
  std::vector<std::uint64_t> registers_;
  std::string out_;
  std::size_t copied_ = 0;
  // Where the open blocks begin. A level is an index in this list.
  std::vector<std::size_t> open_;
  // For each basic block, the level of the block behind which it begins.
  std::vector<std::size_t> cases_;
  // The levels below this one have stayed open since the switch.
  std::size_t cases_ahead_ = 0;
  std::optional<std::size_t> loop_;
  std::optional<std::size_t> frameless_entry_;  // in `out_`
  bool has_loop_point_ = false;
  bool has_closure_ = false;
  bool may_recurse_ = false;
};

}  // namespace

std::optional<std::string> RewriteGoFunction(std::string_view body, std::uint64_t index,
                                             const GoPoints& points) {
  return GoFunction(body, index, points).Run();
}

}  // namespace backtab
