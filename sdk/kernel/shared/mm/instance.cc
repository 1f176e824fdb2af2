#include "shared/mm/instance.h"

#include <algorithm>
#include <utility>

#include "host/memory.h"
#include "shared/mm/segment.h"

namespace kernel {
namespace {

// Each growth makes the host replace its views of the memory, so small steps are avoided.
constexpr size_t kSmallestGrowth = size_t{1} << 20;
constexpr size_t kLargestSpareGrowth = size_t{64} << 20;

}  // namespace

Instance::Instance(Image& image, host::InstanceId id) : image_(image), id_(id) { Measure(); }

Instance::~Instance() {
  Vacate({0, size_});
  host::DropInstance(id_);
}

Range Instance::Measure() {
  const size_t units = std::min(host::InstanceUnits(id_), host::kMostMemory / host::kMemoryUnit);
  const size_t before = std::exchange(size_, units * host::kMemoryUnit);
  return {before, size_};
}

bool Instance::GrowTo(uintptr_t end) {
  if (end <= size_) return true;
  if (end > host::kMostMemory) return false;
  const auto units = [](size_t bytes) { return (bytes - 1) / host::kMemoryUnit + 1; };
  const size_t step = std::clamp(size_ / 8, kSmallestGrowth, kLargestSpareGrowth);
  const size_t wanted = std::min(std::max(end - size_, step), host::kMostMemory - size_);
  if (!host::GrowInstance(id_, units(wanted)) && !host::GrowInstance(id_, units(end - size_))) {
    return false;
  }
  Measure();
  return true;
}

size_t Instance::IndexAfter(uintptr_t address) const {
  const auto is_before = [&](const Piece* piece) { return piece->addresses().end <= address; };
  return std::partition_point(pieces_.begin(), pieces_.end(), is_before) - pieces_.begin();
}

Piece* Instance::FirstPieceIn(Range range) const {
  const size_t index = range.empty() ? pieces_.size() : IndexAfter(range.begin);
  return index < pieces_.size() && pieces_[index]->address < range.end ? pieces_[index] : nullptr;
}

size_t Instance::CountOccupied(Range range) const {
  size_t bytes = 0;
  for (size_t i = IndexAfter(range.begin); i < pieces_.size(); ++i) {
    bytes += Intersect(pieces_[i]->addresses(), range).size();
  }
  return bytes;
}

void Instance::AddPiece(Piece& piece) {
  pieces_.insert(pieces_.begin() + static_cast<ptrdiff_t>(IndexAfter(piece.address)), &piece);
}

void Instance::RemovePiece(Piece& piece) {
  pieces_.erase(pieces_.begin() + static_cast<ptrdiff_t>(IndexAfter(piece.address)));
}

void Instance::Vacate(Range range) {
  while (Piece* const piece = FirstPieceIn(range)) {
    const Range common = Intersect(piece->addresses(), range);
    const size_t begin = piece->begin + (common.begin - piece->address);
    piece->segment->SwapOut({begin, begin + common.size()});
  }
}

}  // namespace kernel
