#include "module_reader.h"

#include <array>

namespace backtab {

bool ModuleReader::ReadModule() {
  constexpr std::string_view kPreamble("\0asm\1\0\0\0", 8);
  if (!module_.starts_with(kPreamble)) return false;
  position_ = kPreamble.size();
  ReadSections();
  return understood_;
}

void ModuleReader::ReadSections() {
  while (understood_ && position_ < module_.size()) {
    Section section;
    section.start = position_;
    section.id = Byte();
    const std::size_t size = Number();
    section.begin = position_;
    Skip(size);
    section.end = position_;
    position_ = section.begin;
    if (understood_) ReadSection(section);
    position_ = section.end;
  }
}

std::vector<std::uint64_t> ModuleReader::ReadTypes() {
  std::vector<std::uint64_t> parameters;
  List([&] { parameters.push_back(FunctionType()); });
  return parameters;
}

void ModuleReader::ReadImports() {
  List([&] {
    Text();
    Text();
    if (Byte() != 0) understood_ = false;
    Number();
    ++function_;
  });
}

void ModuleReader::ReadCode() {
  List([&] {
    const std::size_t place = position_;
    const std::size_t size = Number();
    if (size > module_.size() - position_) understood_ = false;
    if (!understood_) return;
    const std::size_t end = position_ + size;
    ReadFunction(place, end);
    if (position_ != end) understood_ = false;
    ++function_;
  });
}

void ModuleReader::ReadFunction(std::size_t /*place*/, std::size_t end) {
  ReadLocals();
  ReadInstructions(end);
}

std::uint64_t ModuleReader::ReadLocals() {
  std::uint64_t locals = 0;
  List([&] {
    locals += Number();
    Type();
  });
  return locals;
}

void ModuleReader::ReadInstructions(std::size_t end) {
  while (understood_ && position_ < end) {
    const std::size_t place = position_;
    ReadInstruction(place, Byte());
  }
}

void ModuleReader::ReadInstruction(std::size_t /*place*/, std::uint8_t opcode) { Operands(opcode); }

void ModuleReader::ReadExpression() {
  while (understood_) {
    const std::size_t place = position_;
    const std::uint8_t opcode = Byte();
    if (opcode == kEnd) return;
    ReadInstruction(place, opcode);
  }
}

std::uint8_t ModuleReader::Byte() {
  if (position_ >= module_.size()) {
    understood_ = false;
    return 0;
  }
  return static_cast<std::uint8_t>(module_[position_++]);
}

std::uint64_t ModuleReader::Number() {
  std::uint64_t value = 0;
  for (int shift = 0; understood_; shift += 7) {
    const std::uint8_t byte = Byte();
    if (shift < 64) value |= static_cast<std::uint64_t>(byte & 0x7f) << shift;
    if (byte < 0x80) break;
  }
  return value;
}

std::int64_t ModuleReader::SignedNumber() {
  const std::size_t begin = position_;
  const std::uint64_t value = Number();
  const std::size_t bits = 7 * (position_ - begin);
  const std::size_t unused = bits == 0 || bits >= 64 ? 0 : 64 - bits;
  return static_cast<std::int64_t>(value << unused) >> unused;
}

void ModuleReader::Numbers(int count) {
  for (int i = 0; i < count; ++i) Number();
}

void ModuleReader::Skip(std::size_t size) {
  if (size > module_.size() - position_) {
    understood_ = false;
  } else {
    position_ += size;
  }
}

std::string_view ModuleReader::Text() {
  const std::size_t length = Number();
  const std::size_t begin = position_;
  Skip(length);
  return understood_ ? module_.substr(begin, length) : std::string_view();
}

void ModuleReader::Type() {
  const std::size_t begin = position_;
  if (IsProposedType(Number()) && position_ == begin + 1) understood_ = false;
}

std::uint64_t ModuleReader::Types() {
  std::uint64_t types = 0;
  List([&] {
    Type();
    ++types;
  });
  return types;
}

std::uint64_t ModuleReader::FunctionType() {
  constexpr std::uint8_t kFunctionType = 0x60;
  if (Byte() != kFunctionType) understood_ = false;
  const std::uint64_t parameters = Types();
  Types();
  return parameters;
}

void ModuleReader::Handlers() {
  List([&] {
    const bool any = Byte() >= 2;
    Numbers(any ? 1 : 2);
  });
}

void ModuleReader::MemoryArgument() {
  if (Number() & 0x40) Number();
  Number();
}

void ModuleReader::Operands(std::uint8_t opcode) {
  if (opcode >= 0x45 && opcode <= 0xc4) return;  // arithmetic and comparisons
  if (opcode >= 0x28 && opcode <= 0x3e) return MemoryArgument();
  if (opcode >= 0x20 && opcode <= 0x26) return Numbers(1);  // local, global, table
  switch (opcode) {
    case 0x00:  // unreachable
    case 0x01:  // nop
    case 0x05:  // else
    case 0x0a:  // throw_ref
    case 0x0b:  // end
    case 0x0f:  // return
    case 0x1a:  // drop
    case 0x1b:  // select
    case 0xd1:  // ref.is_null
      return;
    case 0x02:  // block
    case 0x03:  // loop
    case 0x04:  // if
      return Type();
    case 0x08:  // throw
    case 0x0c:  // br
    case 0x0d:  // br_if
    case 0x10:  // call
    case 0x12:  // return_call
    case 0x3f:  // memory.size
    case 0x40:  // memory.grow
    case 0x41:  // i32.const
    case 0x42:  // i64.const
    case 0xd2:  // ref.func
      return Numbers(1);
    case 0xd0:  // ref.null
      if (!IsPlainReference(Byte())) understood_ = false;
      return;
    case 0x11:  // call_indirect
    case 0x13:  // return_call_indirect
      return Numbers(2);
    case 0x0e:  // br_table
      List([&] { Number(); });
      return Numbers(1);
    case 0x1c:  // select with a type
      Types();
      return;
    case 0x1f:  // try_table
      Type();
      return Handlers();
    case 0x43:  // f32.const
      return Skip(4);
    case 0x44:  // f64.const
      return Skip(8);
    case 0xfb:
      return ReferenceOperands();
    case 0xfc:
      return BulkOperands();
    case 0xfd:
      return VectorOperands();
    case 0xfe:
      return AtomicOperands();
    default:
      understood_ = false;
  }
}

void ModuleReader::ReferenceOperands() {
  const std::uint64_t opcode = Number();
  if (opcode == 20 || opcode == 21) return Numbers(1);  // ref.test
  understood_ = false;
}

void ModuleReader::BulkOperands() {
  const std::uint64_t opcode = Number();
  if (opcode <= 7) return;  // saturating conversions
  constexpr std::array<std::uint8_t, 10> kOperands = {2, 1, 2, 1, 2, 1, 2, 1, 1, 1};
  if (opcode - 8 < kOperands.size()) return Numbers(kOperands[opcode - 8]);
  understood_ = false;
}

void ModuleReader::VectorOperands() {
  const std::uint64_t opcode = Number();
  if (opcode <= 11 || (opcode >= 84 && opcode <= 93)) MemoryArgument();
  if (opcode == 12 || opcode == 13) Skip(16);  // v128.const, i8x16.shuffle
  if ((opcode >= 21 && opcode <= 34) || (opcode >= 84 && opcode <= 91)) Skip(1);  // lanes
  if (opcode > 0x113) understood_ = false;  // beyond relaxed SIMD
}

void ModuleReader::AtomicOperands() {
  constexpr std::uint64_t kFence = 3;
  if (Number() == kFence) return Skip(1);
  MemoryArgument();
}

}  // namespace backtab
