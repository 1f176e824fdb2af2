#include "stack_effects.h"

#include <cstddef>

#include "module_reader.h"

namespace backtab {
namespace {

// The effect of the opcodes behind the previous range, up to `last`.
struct EffectRange {
  std::uint16_t last;
  StackEffect effect;
};

// From the first load on: memory, constants, comparisons, arithmetic and conversions.
constexpr EffectRange kPlainEffects[] = {
    {0x28, {1, kI32}}, {0x29, {1, kI64}}, {0x2a, {1, kF32}},      {0x2b, {1, kF64}},
    {0x2f, {1, kI32}}, {0x35, {1, kI64}}, {0x3e, {2, kNoResult}}, {0x3f, {0, kI32}},
    {0x40, {1, kI32}}, {0x41, {0, kI32}}, {0x42, {0, kI64}},      {0x43, {0, kF32}},
    {0x44, {0, kF64}}, {0x45, {1, kI32}}, {0x4f, {2, kI32}},      {0x50, {1, kI32}},
    {0x66, {2, kI32}}, {0x69, {1, kI32}}, {0x78, {2, kI32}},      {0x7b, {1, kI64}},
    {0x8a, {2, kI64}}, {0x91, {1, kF32}}, {0x98, {2, kF32}},      {0x9f, {1, kF64}},
    {0xa6, {2, kF64}}, {0xab, {1, kI32}}, {0xb1, {1, kI64}},      {0xb6, {1, kF32}},
    {0xbb, {1, kF64}}, {0xbc, {1, kI32}}, {0xbd, {1, kI64}},      {0xbe, {1, kF32}},
    {0xbf, {1, kF64}}, {0xc1, {1, kI32}}, {0xc4, {1, kI64}}};

// Saturating conversions, and the bulk instructions of memories and tables.
constexpr EffectRange kBulkEffects[] = {
    {0x03, {1, kI32}},      {0x07, {1, kI64}},      {0x08, {3, kNoResult}}, {0x09, {0, kNoResult}},
    {0x0c, {3, kNoResult}}, {0x0d, {0, kNoResult}}, {0x0e, {3, kNoResult}}, {0x0f, {2, kI32}},
    {0x10, {0, kI32}},      {0x11, {3, kNoResult}}};

// SIMD, and relaxed SIMD from 0x100 on.
constexpr EffectRange kVectorEffects[] = {
    {0x0a, {1, kV128}},  {0x0b, {2, kNoResult}}, {0x0c, {0, kV128}},     {0x0e, {2, kV128}},
    {0x14, {1, kV128}},  {0x16, {1, kI32}},      {0x17, {2, kV128}},     {0x19, {1, kI32}},
    {0x1a, {2, kV128}},  {0x1b, {1, kI32}},      {0x1c, {2, kV128}},     {0x1d, {1, kI64}},
    {0x1e, {2, kV128}},  {0x1f, {1, kF32}},      {0x20, {2, kV128}},     {0x21, {1, kF64}},
    {0x4c, {2, kV128}},  {0x4d, {1, kV128}},     {0x51, {2, kV128}},     {0x52, {3, kV128}},
    {0x53, {1, kI32}},   {0x57, {2, kV128}},     {0x5b, {2, kNoResult}}, {0x62, {1, kV128}},
    {0x64, {1, kI32}},   {0x66, {2, kV128}},     {0x6a, {1, kV128}},     {0x73, {2, kV128}},
    {0x75, {1, kV128}},  {0x79, {2, kV128}},     {0x7a, {1, kV128}},     {0x7b, {2, kV128}},
    {0x81, {1, kV128}},  {0x82, {2, kV128}},     {0x84, {1, kI32}},      {0x86, {2, kV128}},
    {0x8a, {1, kV128}},  {0x93, {2, kV128}},     {0x94, {1, kV128}},     {0x9f, {2, kV128}},
    {0xa1, {1, kV128}},  {0xa4, {1, kI32}},      {0xaa, {1, kV128}},     {0xbf, {2, kV128}},
    {0xc1, {1, kV128}},  {0xc4, {1, kI32}},      {0xca, {1, kV128}},     {0xdf, {2, kV128}},
    {0xe3, {1, kV128}},  {0xeb, {2, kV128}},     {0xef, {1, kV128}},     {0xf7, {2, kV128}},
    {0xff, {1, kV128}},  {0x100, {2, kV128}},    {0x104, {1, kV128}},    {0x10c, {3, kV128}},
    {0x112, {2, kV128}}, {0x113, {3, kV128}}};

template <std::size_t kCount>
std::optional<StackEffect> EffectIn(const EffectRange (&ranges)[kCount], std::uint64_t opcode) {
  for (const EffectRange& range : ranges) {
    if (opcode <= range.last) return range.effect;
  }
  return std::nullopt;
}

}  // namespace

// Atomic instructions are missing, because an earlier pass replaces them.
std::optional<StackEffect> EffectOf(std::uint8_t opcode, std::uint64_t second) {
  if (opcode == kDrop || opcode == kGlobalSet) return StackEffect{1, kNoResult};
  // ref.test is the only instruction with its prefix that ModuleReader accepts.
  if (opcode == kIsNullReference || opcode == kReferencePrefix) return StackEffect{1, kI32};
  if (opcode == kBulkPrefix) return EffectIn(kBulkEffects, second);
  if (opcode == kVectorPrefix) return EffectIn(kVectorEffects, second);
  return opcode < kFirstLoadOpcode ? std::nullopt : EffectIn(kPlainEffects, opcode);
}

}  // namespace backtab
