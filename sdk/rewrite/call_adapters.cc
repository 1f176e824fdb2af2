#include "call_adapters.h"

#include <algorithm>

#include "module_writer.h"

namespace backtab {
namespace {

constexpr std::size_t kWidestArgument = 16;

std::size_t AlignedOffset(std::size_t offset, std::size_t alignment) {
  return (offset + alignment - 1) / alignment * alignment;
}

// Converts the value on top of the stack; returns whether that is possible.
bool ConvertInteger(std::string& code, char from, char to) {
  constexpr std::uint8_t kI32Wrap = 0xa7;
  constexpr std::uint8_t kI64ExtendSigned = 0xac;
  if (from == to) return true;
  if ((from != kI32 && from != kI64) || (to != kI32 && to != kI64)) return false;
  AppendBytes(code, {to == kI32 ? kI32Wrap : kI64ExtendSigned});
  return true;
}

// Converts between a vector with one lane and that lane, which code without SIMD passes instead.
bool ConvertLane(std::string& code, char from, char to) {
  constexpr std::uint8_t kSplat32 = 0x11, kExtractLane32 = 0x1b;
  if (to == kV128) {
    AppendInstruction(code, kVectorPrefix, kSplat32 + (kI32 - from));
  } else if (from == kV128) {
    AppendInstruction(code, kVectorPrefix, kExtractLane32 + 2 * (kI32 - to));
    AppendBytes(code, {0});
  }
  return from == kV128 || to == kV128;
}

bool IsSignatureOfC(const Signature& signature, bool is_variadic) {
  return signature.results.size() <= 1 && (!is_variadic || signature.parameters.ends_with(kI32)) &&
         std::ranges::all_of(signature.parameters + signature.results,
                             [](char type) { return type >= kV128; });
}

void PushLocalPlus(std::string& code, std::size_t local, std::size_t offset) {
  AppendInstruction(code, kLocalGet, local);
  AppendConstant(code, static_cast<std::int32_t>(offset));
  AppendBytes(code, {kI32Add});
}

// Stores the arguments from `first` on in a new frame, whose address goes to the first local.
// Returns the frame's size.
std::size_t StoreArguments(std::string& code, const AdaptedCall& adapted, std::size_t first,
                           std::uint64_t stack_pointer) {
  const std::string& types = adapted.call.parameters;
  std::string stores;
  std::size_t size = 0;
  for (std::size_t i = first; i < types.size(); ++i) {
    const bool is_wide = adapted.wide_arguments.contains(i);
    size = AlignedOffset(size, is_wide ? kWidestArgument : SizeOf(types[i]));
    AppendInstruction(stores, kLocalGet, types.size());
    AppendInstruction(stores, kLocalGet, i);
    AppendAccess(stores, kFirstStoreOpcode, types[i], size);
    size += SizeOf(types[i]);
  }
  size = AlignedOffset(size, kWidestArgument);
  AppendInstruction(code, kGlobalGet, stack_pointer);
  AppendConstant(code, static_cast<std::int32_t>(size));
  AppendBytes(code, {kI32Subtract});
  AppendInstruction(code, kLocalTee, types.size());
  AppendInstruction(code, kGlobalSet, stack_pointer);
  code += stores;
  return size;
}

}  // namespace

bool DiffersInVectors(const AdaptedCall& adapted) {
  const auto has_vector = [](const Signature& signature) {
    return (signature.parameters + signature.results).find(kV128) != std::string::npos;
  };
  return has_vector(adapted.call) != has_vector(adapted.definition);
}

std::optional<std::string> BodyOfCallAdapter(const AdaptedCall& adapted,
                                             std::uint64_t stack_pointer) {
  const Signature& call = adapted.call;
  const Signature& definition = adapted.definition;
  if (!IsSignatureOfC(call, adapted.is_variadic_call) ||
      !IsSignatureOfC(definition, adapted.is_variadic_definition)) {
    return std::nullopt;
  }
  // libc++'s algorithms have such vectors. With more lanes, the types do not tell their width.
  const bool has_single_lanes = DiffersInVectors(adapted) &&
                                call.parameters.size() == definition.parameters.size() &&
                                call.results.size() == definition.results.size();
  const auto convert = [has_single_lanes](std::string& code, char from, char to) {
    return ConvertInteger(code, from, to) || (has_single_lanes && ConvertLane(code, from, to));
  };
  // Code without SIMD returns a longer vector through a hidden argument.
  if (!has_single_lanes && call.results.ends_with(kV128) != definition.results.ends_with(kV128))
    return std::nullopt;
  // The numbers of fixed arguments. The local `given` has the address of the others.
  const std::size_t given = call.parameters.size() - (adapted.is_variadic_call ? 1 : 0);
  const std::size_t taken = definition.parameters.size() - (adapted.is_variadic_definition ? 1 : 0);
  const bool has_frame = adapted.is_variadic_definition && given > taken;
  if (has_frame && adapted.is_variadic_call) return std::nullopt;

  std::string code = {1, 1, kI32};
  const std::size_t frame = has_frame ? StoreArguments(code, adapted, taken, stack_pointer) : 0;
  std::size_t loaded = 0;
  for (std::size_t i = 0; i < taken; ++i) {
    const char type = definition.parameters[i];
    if (i < given) {
      AppendInstruction(code, kLocalGet, i);
      if (!convert(code, call.parameters[i], type)) return std::nullopt;
    } else if (adapted.is_variadic_call) {
      loaded = AlignedOffset(loaded, SizeOf(type));
      AppendInstruction(code, kLocalGet, given);
      AppendAccess(code, kFirstLoadOpcode, type, loaded);
      loaded += SizeOf(type);
    } else {
      AppendZero(code, type);
    }
  }
  if (adapted.is_variadic_definition) PushLocalPlus(code, given, loaded);
  AppendInstruction(code, kCall, adapted.callee);
  if (call.results.empty() || definition.results.empty() ||
      !convert(code, definition.results[0], call.results[0])) {
    if (!definition.results.empty()) AppendBytes(code, {kDrop});
    if (!call.results.empty()) AppendZero(code, call.results[0]);
  }
  if (has_frame) {
    PushLocalPlus(code, given, frame);
    AppendInstruction(code, kGlobalSet, stack_pointer);
  }
  AppendBytes(code, {kEnd});
  return code;
}

}  // namespace backtab
