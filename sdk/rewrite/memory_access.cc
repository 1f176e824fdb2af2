#include "memory_access.h"

#include <array>
#include <utility>

#include "atomic_access.h"
#include "module_reader.h"
#include "module_writer.h"

namespace backtab {
namespace {

class AccessReader : ModuleReader {
 public:
  AccessReader(std::string_view module, std::size_t place) : ModuleReader(module) {
    position_ = place;
  }

  std::optional<MemoryAccess> Run() {
    const std::uint8_t opcode = Byte();
    if (opcode == kAtomicPrefix) return ReadAtomic();
    if (opcode == kVectorPrefix) return ReadVector();
    if (opcode == kBulkPrefix) return ReadBulk();
    if (opcode < kFirstLoadOpcode || opcode > kLastStoreOpcode) return std::nullopt;
    if (opcode < kFirstStoreOpcode)
      return Complete(MemoryAccess::kLoad, {kI32}, SizeOfAccess(opcode));
    return Complete(MemoryAccess::kStore, {kI32, TypeOfAccess(opcode)}, SizeOfAccess(opcode));
  }

 private:
  void ReadSection(const Section& /*section*/) override {}

  static std::int32_t SizeOfAccess(std::uint8_t opcode) {
    constexpr std::array kSizes = {4, 8, 4, 8, 1, 1, 2, 2, 1, 1, 2, 2,
                                   4, 4, 4, 8, 4, 8, 1, 2, 1, 2, 4};
    return kSizes[opcode - kFirstLoadOpcode];
  }

  std::optional<MemoryAccess> ReadAtomic() {
    const AtomicAccess atomic = {Byte(), 0};
    if (!AtomicAccess::IsOne(atomic.opcode)) return std::nullopt;
    const std::int32_t size = SizeOfAccess(atomic.ordinary_opcode());
    if (atomic.loads()) return Complete(MemoryAccess::kAtomicLoad, {kI32}, size);
    return Complete(MemoryAccess::kAtomic, SignatureOfFunction(atomic).parameters, size);
  }

  std::optional<MemoryAccess> ReadVector() {
    // v128.load, the loads that extend or splat, and v128.store.
    constexpr std::array kSizes = {16, 8, 8, 8, 8, 8, 8, 1, 2, 4, 8, 16};
    // The loads and the stores of one lane, and the loads that add zeros.
    constexpr std::uint64_t kFirstOfLane = 84;
    constexpr std::array kSizesOfLanes = {1, 2, 4, 8, 1, 2, 4, 8, 4, 8};
    const std::uint64_t opcode = Number();
    if (opcode >= kSizes.size() && opcode - kFirstOfLane >= kSizesOfLanes.size())
      return std::nullopt;
    const bool has_lane = opcode >= kFirstOfLane && opcode <= 91;
    const bool stores = opcode == 11 || (has_lane && opcode >= 88);
    return Complete(stores ? MemoryAccess::kStore : MemoryAccess::kVectorLoad,
                    has_lane || stores ? std::string{kI32, kV128} : std::string{kI32},
                    opcode < kFirstOfLane ? kSizes[opcode] : kSizesOfLanes[opcode - kFirstOfLane]);
  }

  std::optional<MemoryAccess> ReadBulk() {
    constexpr std::uint64_t kMemoryCopy = 10;
    constexpr std::uint64_t kMemoryFill = 11;
    const std::uint64_t opcode = Number();
    if (opcode != kMemoryCopy && opcode != kMemoryFill) return std::nullopt;
    return MemoryAccess{opcode == kMemoryCopy ? MemoryAccess::kCopy : MemoryAccess::kFill,
                        {kI32, kI32, kI32}};
  }

  // Programs have one memory, so only the alignment precedes the offset.
  MemoryAccess Complete(MemoryAccess::Kind kind, std::string operands, std::int32_t size) {
    Number();
    return {kind, std::move(operands), size, Number()};
  }
};

}  // namespace

std::optional<MemoryAccess> MemoryAccessAt(std::string_view module, std::size_t place) {
  return AccessReader(module, place).Run();
}

}  // namespace backtab
