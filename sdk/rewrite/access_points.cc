#include "access_points.h"

#include <algorithm>
#include <cstddef>
#include <utility>
#include <vector>

#include "../kernel/gate/switch_points.h"
#include "atomic_access.h"
#include "module_editor.h"
#include "module_writer.h"

namespace backtab {
namespace {

class AccessInstrumenter : ModuleEditor {
 public:
  AccessInstrumenter(std::string_view module, const AccessPoints& points)
      : ModuleEditor(module), points_(points) {}

  std::optional<std::string> Run() {
    if (!Open() || !ReadFunctions()) return std::nullopt;
    return Write();
  }

 private:
  struct Access {
    std::uint32_t kind;
    std::string operands;  // their types; the address comes first
    std::uint64_t offset = 0;
  };

  void ReadFunction(std::size_t /*place*/, std::size_t end) override {
    const std::size_t begin = position_;
    if (!points_.allowed.contains(function_)) return Skip(end - begin);
    const std::uint64_t groups = Number();
    const std::size_t after_count = std::exchange(position_, begin);
    first_local_ = SignatureOf(function_).parameters.size() + ReadLocals();
    const std::size_t after_locals = position_;
    locals_.clear();
    ReadInstructions(end);
    if (locals_.empty()) return;
    std::string declaration;
    AppendNumber(declaration, groups + locals_.size());
    declaration.append(module_, after_count, after_locals - after_count);
    for (const auto& [operand, type] : locals_) declaration += {1, type};
    Splice(begin, after_locals, declaration);
  }

  void ReadInstruction(std::size_t place, std::uint8_t opcode) override {
    const std::optional<Access> access = ReadAccess(opcode);
    position_ = place + 1;
    Operands(opcode);
    if (access && understood_) InsertPoint(place, *access);
  }

  std::optional<Access> ReadAccess(std::uint8_t opcode) {
    constexpr std::uint64_t kMemoryCopy = 10;
    constexpr std::uint64_t kMemoryFill = 11;
    if (opcode >= kFirstLoadOpcode && opcode < kFirstStoreOpcode) {
      return Access{kPointAtRead, {kI32}, ReadOffset()};
    }
    if (opcode >= kFirstStoreOpcode && opcode <= kLastStoreOpcode) {
      return Access{kPointAtWrite, {kI32, TypeOfAccess(opcode)}, ReadOffset()};
    }
    if (opcode == kAtomicPrefix) return ReadAtomicAccess();
    if (opcode == kVectorPrefix) return ReadVectorAccess();
    if (opcode == kBulkPrefix) {
      const std::uint64_t bulk = Number();
      if (bulk == kMemoryCopy || bulk == kMemoryFill)
        return Access{kPointAtWrite, {kI32, kI32, kI32}};
    } else if (opcode == kCall || opcode == kReturnCall) {
      const std::uint64_t callee = Number();
      if (points_.library.contains(callee)) {
        return Access{kPointAtLibraryCall, SignatureOf(callee).parameters};
      }
    }
    return std::nullopt;
  }

  std::optional<Access> ReadAtomicAccess() {
    const AtomicAccess atomic = {Byte(), 0};
    if (!AtomicAccess::IsOne(atomic.opcode)) return std::nullopt;
    if (atomic.loads()) return Access{kPointAtRead, {kI32}, ReadOffset()};
    return Access{kPointAtAtomic, SignatureOfFunction(atomic).parameters, ReadOffset()};
  }

  std::optional<Access> ReadVectorAccess() {
    const std::uint64_t opcode = Number();
    const bool has_lane = opcode >= 84 && opcode <= 91;
    const bool stores = opcode == 11 || (has_lane && opcode >= 88);
    if (opcode > 11 && (opcode < 84 || opcode > 93)) return std::nullopt;
    const std::string operands = has_lane || stores ? std::string{kI32, kV128} : std::string{kI32};
    return Access{stores ? kPointAtWrite : kPointAtRead, operands, ReadOffset()};
  }

  // Programs have one memory, so only the alignment precedes it.
  std::uint64_t ReadOffset() {
    Number();
    return Number();
  }

  // The instruction from `place` on was just read. The operands above its address wait in locals.
  void InsertPoint(std::size_t place, const Access& access) {
    std::string code;
    std::string reload;
    if (access.operands.starts_with(kI32)) {
      for (std::size_t i = access.operands.size() - 1; i > 0; --i) {
        AppendInstruction(code, kLocalSet, LocalFor(i, access.operands[i]));
      }
      for (std::size_t i = 1; i < access.operands.size(); ++i) {
        AppendInstruction(reload, kLocalGet, LocalFor(i, access.operands[i]));
      }
      AppendInstruction(code, kLocalTee, LocalFor(0, kI32));
      AppendInstruction(code, kLocalGet, LocalFor(0, kI32));
      if (access.offset != 0) {
        AppendConstant(code, static_cast<std::int32_t>(access.offset));
        AppendBytes(code, {kI32Add});
      }
    } else {
      AppendConstant(code, 0);
    }
    AppendConstant(code, static_cast<std::int32_t>(sites_++ << kPointKindBits | access.kind));
    // Stack traces show the line of the instruction for the point, too.
    const auto origin = static_cast<std::uint32_t>(place);
    std::vector<CodeOrigin> origins = {{static_cast<std::uint32_t>(code.size()), origin}};
    AppendInstruction(code, kCall, points_.function);
    code += reload;
    origins.push_back({static_cast<std::uint32_t>(code.size()), origin});
    Splice(place, position_, code.append(module_, place, position_ - place), std::move(origins));
  }

  std::uint64_t LocalFor(std::size_t operand, char type) {
    const std::pair local(operand, type);
    const auto index =
        static_cast<std::size_t>(std::ranges::find(locals_, local) - locals_.begin());
    if (index == locals_.size()) locals_.push_back(local);
    return first_local_ + index;
  }

  const AccessPoints& points_;
  std::uint32_t sites_ = 0;
  // The locals that the present function gets, by the position and the type of their operand.
  std::uint64_t first_local_ = 0;
  std::vector<std::pair<std::size_t, char>> locals_;
};

}  // namespace

std::optional<std::string> WithAccessPoints(std::string_view module, const AccessPoints& points) {
  return AccessInstrumenter(module, points).Run();
}

}  // namespace backtab
