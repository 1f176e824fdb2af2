#include "stack_effects.h"

#include <cstddef>
#include <iterator>
#include <string_view>

#include "module_reader.h"

namespace backtab {
namespace {

// The effect of the opcodes behind the previous range, up to `last`.
struct EffectRange {
  std::uint16_t last;
  // Operands and result, as int, long, float, double, vector or any reference.
  std::string_view type;
};

// From the first load on: memory, constants, comparisons, arithmetic and conversions.
constexpr EffectRange kPlainEffects[] = {
    {0x28, "i:i"}, {0x29, "i:l"},  {0x2a, "i:f"}, {0x2b, "i:d"},  {0x2f, "i:i"},  {0x35, "i:l"},
    {0x36, "ii:"}, {0x37, "il:"},  {0x38, "if:"}, {0x39, "id:"},  {0x3b, "ii:"},  {0x3e, "il:"},
    {0x3f, ":i"},  {0x40, "i:i"},  {0x41, ":i"},  {0x42, ":l"},   {0x43, ":f"},   {0x44, ":d"},
    {0x45, "i:i"}, {0x4f, "ii:i"}, {0x50, "l:i"}, {0x5a, "ll:i"}, {0x60, "ff:i"}, {0x66, "dd:i"},
    {0x69, "i:i"}, {0x78, "ii:i"}, {0x7b, "l:l"}, {0x8a, "ll:l"}, {0x91, "f:f"},  {0x98, "ff:f"},
    {0x9f, "d:d"}, {0xa6, "dd:d"}, {0xa7, "l:i"}, {0xa9, "f:i"},  {0xab, "d:i"},  {0xad, "i:l"},
    {0xaf, "f:l"}, {0xb1, "d:l"},  {0xb3, "i:f"}, {0xb5, "l:f"},  {0xb6, "d:f"},  {0xb8, "i:d"},
    {0xba, "l:d"}, {0xbb, "f:d"},  {0xbc, "f:i"}, {0xbd, "d:l"},  {0xbe, "i:f"},  {0xbf, "l:d"},
    {0xc1, "i:i"}, {0xc4, "l:l"}};

// Saturating conversions, and the bulk instructions of memories and tables.
constexpr EffectRange kBulkEffects[] = {
    {0x01, "f:i"},  {0x03, "d:i"}, {0x05, "f:l"},  {0x07, "d:l"},  {0x08, "iii:"}, {0x09, ":"},
    {0x0c, "iii:"}, {0x0d, ":"},   {0x0e, "iii:"}, {0x0f, "ri:i"}, {0x10, ":i"},   {0x11, "iri:"}};

// SIMD, and relaxed SIMD from 0x100 on.
constexpr EffectRange kVectorEffects[] = {
    {0x0a, "i:v"},   {0x0b, "iv:"},   {0x0c, ":v"},    {0x0e, "vv:v"},  {0x11, "i:v"},
    {0x12, "l:v"},   {0x13, "f:v"},   {0x14, "d:v"},   {0x16, "v:i"},   {0x17, "vi:v"},
    {0x19, "v:i"},   {0x1a, "vi:v"},  {0x1b, "v:i"},   {0x1c, "vi:v"},  {0x1d, "v:l"},
    {0x1e, "vl:v"},  {0x1f, "v:f"},   {0x20, "vf:v"},  {0x21, "v:d"},   {0x22, "vd:v"},
    {0x4c, "vv:v"},  {0x4d, "v:v"},   {0x51, "vv:v"},  {0x52, "vvv:v"}, {0x53, "v:i"},
    {0x57, "iv:v"},  {0x5b, "iv:"},   {0x5d, "i:v"},   {0x62, "v:v"},   {0x64, "v:i"},
    {0x66, "vv:v"},  {0x6a, "v:v"},   {0x6d, "vi:v"},  {0x73, "vv:v"},  {0x75, "v:v"},
    {0x79, "vv:v"},  {0x7a, "v:v"},   {0x7b, "vv:v"},  {0x81, "v:v"},   {0x82, "vv:v"},
    {0x84, "v:i"},   {0x86, "vv:v"},  {0x8a, "v:v"},   {0x8d, "vi:v"},  {0x93, "vv:v"},
    {0x94, "v:v"},   {0x9f, "vv:v"},  {0xa1, "v:v"},   {0xa4, "v:i"},   {0xaa, "v:v"},
    {0xad, "vi:v"},  {0xbf, "vv:v"},  {0xc1, "v:v"},   {0xc4, "v:i"},   {0xca, "v:v"},
    {0xcd, "vi:v"},  {0xdf, "vv:v"},  {0xe3, "v:v"},   {0xeb, "vv:v"},  {0xef, "v:v"},
    {0xf7, "vv:v"},  {0xff, "v:v"},   {0x100, "vv:v"}, {0x104, "v:v"},  {0x10c, "vvv:v"},
    {0x112, "vv:v"}, {0x113, "vvv:v"}};

constexpr StackEffect ParseEffect(std::string_view text) {
  const auto type_of = [](char letter) {
    return static_cast<char>(letter == 'r' ? 0 : kI32 - std::string_view("ilfdv").find(letter));
  };
  StackEffect effect = {0, kNoResult};
  for (const char letter : text.substr(0, text.find(':')))
    effect.types[effect.operands++] = type_of(letter);
  if (text.back() != ':') effect.result = type_of(text.back());
  return effect;
}

template <const auto& kRanges>
std::optional<StackEffect> EffectIn(std::uint64_t opcode) {
  static constexpr auto kByOpcode = [] {
    std::array<StackEffect, std::rbegin(kRanges)->last + 1> effects = {};
    std::size_t next = 0;
    for (const EffectRange& range : kRanges) {
      while (next <= range.last) effects[next++] = ParseEffect(range.type);
    }
    return effects;
  }();
  if (opcode >= kByOpcode.size()) return std::nullopt;
  return kByOpcode[opcode];
}

}  // namespace

// Atomic instructions are missing, because an earlier pass replaces them.
std::optional<StackEffect> EffectOf(std::uint8_t opcode, std::uint64_t second) {
  if (opcode == kDrop || opcode == kGlobalSet) return StackEffect{1, kNoResult};
  // ref.test is the only instruction with its prefix that ModuleReader accepts.
  if (opcode == kIsNullReference || opcode == kReferencePrefix) return StackEffect{1, kI32};
  if (opcode == kBulkPrefix) return EffectIn<kBulkEffects>(second);
  if (opcode == kVectorPrefix) return EffectIn<kVectorEffects>(second);
  return opcode < kFirstLoadOpcode ? std::nullopt : EffectIn<kPlainEffects>(opcode);
}

}  // namespace backtab
