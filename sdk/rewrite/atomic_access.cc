#include "atomic_access.h"

#include <algorithm>
#include <array>
#include <cstddef>

#include "module_reader.h"
#include "module_writer.h"

namespace backtab {
namespace {

constexpr std::uint8_t kFirstLoad = 0x10;
constexpr std::uint8_t kFirstStore = 0x17;
constexpr std::uint8_t kFirstModify = 0x1e;
constexpr std::uint8_t kFirstExchange = 0x41;
constexpr std::uint8_t kFirstCompare = 0x48;
constexpr std::uint8_t kAfterLast = 0x4f;

// Each kind of atomic access comes for these, in this order: i32, i64, 8 and 16 bits as i32, and 8,
// 16 and 32 bits as i64.
struct Width {
  std::uint8_t type;
  std::uint8_t load;
  std::uint8_t store;
  std::uint8_t alignment;
  std::uint32_t mask;  // the bits in memory, where these are fewer than the type has
};
constexpr std::array<Width, 7> kWidths = {{
    {kI32, 0x28, 0x36, 2, 0},
    {kI64, 0x29, 0x37, 3, 0},
    {kI32, 0x2d, 0x3a, 0, 0xff},
    {kI32, 0x2f, 0x3b, 1, 0xffff},
    {kI64, 0x31, 0x3c, 0, 0xff},
    {kI64, 0x33, 0x3d, 1, 0xffff},
    {kI64, 0x35, 0x3e, 2, 0xffffffff},
}};

const Width& WidthOf(const AtomicAccess& access) {
  return kWidths[(access.opcode - kFirstLoad) % kWidths.size()];
}

// Instructions for i32 and i64.
using Both = std::array<std::uint8_t, 2>;
constexpr Both kAnd = {0x71, 0x83};
constexpr Both kEqual = {0x46, 0x51};
// Addition, subtraction, and, or, exclusive or.
constexpr std::array<Both, 5> kOperations = {
    {{0x6a, 0x7c}, {0x6b, 0x7d}, kAnd, {0x72, 0x84}, {0x73, 0x85}}};

}  // namespace

bool AtomicAccess::IsOne(std::uint8_t opcode) {
  return opcode >= kFirstLoad && opcode < kAfterLast;
}
bool AtomicAccess::loads() const { return opcode < kFirstStore; }
bool AtomicAccess::stores() const { return !loads() && opcode < kFirstModify; }
bool AtomicAccess::compares() const { return opcode >= kFirstCompare; }
bool AtomicAccess::wide() const { return WidthOf(*this).type == kI64; }
std::uint8_t AtomicAccess::ordinary_opcode() const {
  return loads() ? WidthOf(*this).load : WidthOf(*this).store;
}

std::uint64_t ScratchLocals::Find(Use use, std::uint8_t type) {
  const std::pair local(use, type);
  const auto found = std::find(locals_.begin(), locals_.end(), local);
  const auto index = static_cast<std::uint64_t>(found - locals_.begin());
  if (found == locals_.end()) locals_.push_back(local);
  return first_ + index;
}

std::string ScratchLocals::Declaration() const {
  std::string groups;
  for (const auto& [use, type] : locals_) AppendBytes(groups, {1, type});
  return groups;
}

std::string OrdinaryInstructions(const AtomicAccess& access, AccessOperands operands, bool is_used,
                                 ScratchLocals& scratch, std::optional<std::uint64_t> preempt) {
  const Width& width = WidthOf(access);
  const std::uint8_t wide = access.wide() ? 1 : 0;
  const bool exchanges = access.opcode >= kFirstExchange && !access.compares();

  std::string code;
  const auto instruction = [&](std::uint8_t opcode, std::uint64_t number) {
    AppendInstruction(code, opcode, number);
  };
  const auto memory = [&](std::uint8_t opcode) {
    AppendBytes(code, {opcode, width.alignment});
    AppendNumber(code, access.offset);
  };
  // Moves what is on top of the stack to a local variable, unless an instruction can push it.
  const auto keep = [&](std::string& push, ScratchLocals::Use use) {
    if (!push.empty()) return;
    const std::uint64_t local = scratch.Find(use, width.type);
    instruction(kLocalSet, local);
    AppendInstruction(push, kLocalGet, local);
  };

  if (preempt && (access.loads() || access.opcode >= kFirstExchange)) instruction(kCall, *preempt);
  if (access.loads() || access.stores()) {
    memory(access.ordinary_opcode());
    return code;
  }
  if (exchanges && !is_used) {
    code += operands.operand;
    memory(width.store);
    return code;
  }
  if (access.compares()) keep(operands.replacement, ScratchLocals::kReplacement);
  keep(operands.operand, ScratchLocals::kOperand);
  if (operands.address.empty()) {
    const std::uint64_t address = scratch.Find(ScratchLocals::kAddress, kI32);
    instruction(kLocalTee, address);
    AppendInstruction(operands.address, kLocalGet, address);
  }
  if (exchanges) {
    memory(width.load);
    code += operands.address + operands.operand;
    memory(width.store);
    return code;
  }

  // Programs also wait by what changes nothing: they add 0 to read, or set a bit that is set.
  const bool may_wait = preempt && !access.compares();
  const bool keeps_old = is_used || may_wait;
  const std::uint64_t old = keeps_old ? scratch.Find(ScratchLocals::kOld, width.type) : 0;
  if (!access.compares()) code += operands.address;
  memory(width.load);
  if (keeps_old) instruction(kLocalTee, old);
  code += operands.operand;
  if (access.compares()) {
    // if (old == (expected & mask)) store the replacement
    if (width.mask != 0) {
      instruction(access.wide() ? kI64Constant : kI32Constant, width.mask);
      AppendBytes(code, {kAnd[wide]});
    }
    AppendBytes(code, {kEqual[wide], kIf, kNoResult});
    code += operands.address + operands.replacement;
    memory(width.store);
    AppendBytes(code, {kEnd});
  } else {
    AppendBytes(code, {kOperations[(access.opcode - kFirstModify) / kWidths.size()][wide]});
    memory(width.store);
  }
  if (may_wait) {
    code += operands.address;
    memory(width.load);
    instruction(kLocalGet, old);
    AppendBytes(code, {kEqual[wide], kIf, kNoResult});
    instruction(kCall, *preempt);
    AppendBytes(code, {kEnd});
  }
  if (is_used) instruction(kLocalGet, old);
  return code;
}

Signature SignatureOfFunction(const AtomicAccess& access) {
  const char type = static_cast<char>(WidthOf(access).type);
  const std::size_t operands = access.loads() ? 0 : access.compares() ? 2 : 1;
  return {static_cast<char>(kI32) + std::string(operands, type),
          std::string(access.stores() ? 0 : 1, type)};
}

std::string BodyOfFunction(const AtomicAccess& access, std::optional<std::uint64_t> preempt) {
  const auto parameter = [](std::uint64_t index) {
    std::string push;
    AppendInstruction(push, kLocalGet, index);
    return push;
  };
  AccessOperands operands{parameter(0), {}, {}};
  std::uint64_t parameters = 1;
  if (!access.loads()) operands.operand = parameter(parameters++);
  if (access.compares()) operands.replacement = parameter(parameters++);
  ScratchLocals scratch(parameters);
  const std::string code =
      operands.address + OrdinaryInstructions(access, operands, true, scratch, preempt);
  std::string body;
  AppendNumber(body, scratch.groups());
  body += scratch.Declaration() + code;
  AppendBytes(body, {kEnd});
  return body;
}

}  // namespace backtab
