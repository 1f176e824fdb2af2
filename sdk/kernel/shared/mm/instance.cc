#include "shared/mm/instance.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "host/memory.h"
#include "mm/sparse.h"
#include "shared/mm/segment.h"

namespace kernel {
namespace {

// Each growth makes the host replace its views of the memory, so small steps are avoided.
constexpr size_t kSmallestGrowth = size_t{1} << 20;
constexpr size_t kLargestSpareGrowth = size_t{64} << 20;

// Fewer zero pages are not worth a piece of their own.
constexpr size_t kShortestZeroRun = 4 * kPageSize;

// The bytes are valid until the next call.
ConstBytes Peek(host::InstanceId instance, Range range) {
  alignas(kCacheLine) static constinit uint8_t buffer[kShortestZeroRun] = {};
  const size_t size = std::min(range.size(), sizeof buffer);
  host::Copy(host::KernelLocation(buffer), {instance, range.begin}, size);
  return {buffer, size};
}

// Most pages that are in use show it in their first bytes.
bool IsZeroPage(host::InstanceId instance, uintptr_t address) {
  constexpr size_t kSample = 16;
  return IsZero(Peek(instance, {address, address + kSample})) &&
         IsZero(Peek(instance, {address, address + kPageSize}));
}

// The first of the pages that is not all zeros, or their end.
uintptr_t EndOfZeros(host::InstanceId instance, Range pages) {
  while (!pages.empty()) {
    for (ConstBytes rest = Peek(instance, pages); !rest.empty(); rest = rest.subspan(kPageSize)) {
      if (!IsZero(rest.first(kPageSize))) return pages.begin;
      pages.begin += kPageSize;
    }
  }
  return pages.begin;
}

}  // namespace

Instance* Instance::Create(Image& image, host::InstanceId id) {
  void* const pages = AllocatePages(WholePages(sizeof(TakenPages)), Contents::kZeros);
  if (pages != nullptr) return new Instance(image, id, static_cast<TakenPages*>(pages));
  host::DropInstance(id);
  return nullptr;
}

Instance::Instance(Image& image, host::InstanceId id, TakenPages* claimed_pages)
    : image_(image), id_(id), claimed_pages_(claimed_pages) {
  Measure();
}

Instance::~Instance() {
  Vacate({0, size_});
  host::DropInstance(id_);
  FreePages(claimed_pages_, WholePages(sizeof(TakenPages)));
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

void Instance::Zero(Range range) {
  host::Zero({id_, range.begin}, range.size());
  NoteWrite(range);
}

void Instance::AddCardTable(uintptr_t table, CardFormat format) {
  marks_ = {table, format, id_};
  if (format.bits == kSmallCards.bits) mirror_.emplace(id_, table);
}

void Instance::ZeroHole(Range range) {
  if (mirror_) return mirror_->Restore(range, *MakeRef<CardTree>());
  marks_.ForEachMarked(range, [&](Range part) { host::Zero({id_, part.begin}, part.size()); });
}

void Instance::CollectStores(Range range) {
  if (mirror_) mirror_->ForgetRecentMarks();
  marks_.TakeNew(range, [&](Range rest) {
    while (const Piece* const piece = FirstPieceIn(rest)) {
      const Range common = Intersect(piece->addresses(), rest);
      const size_t begin = piece->begin + (common.begin - piece->address);
      if (piece->segment->is_file())
        piece->segment->SetChanged({begin, begin + common.size()}, true);
      rest.begin = common.end;
    }
  });
}

ChunkedArray<Piece*>::Iterator Instance::FirstAfter(uintptr_t address) const {
  return pieces_.PartitionPoint(
      [&](const Piece* piece) { return piece->addresses().end <= address; });
}

Piece* Instance::FirstPieceIn(Range range) const {
  const auto first = range.empty() ? pieces_.end() : FirstAfter(range.begin);
  return first != pieces_.end() && (*first)->address < range.end ? *first : nullptr;
}

Instance::Run Instance::FirstRunIn(Range range) const {
  if (!mirror_) {
    const Range marked = marks_.FirstMarked(range);
    if (marked.begin > range.begin) return {{range.begin, marked.begin}, true};
    range = marked;
  }
  const Range pages = {WholePages(range.begin), range.end - range.end % kPageSize};
  // Every run that is long enough has one of these pages.
  for (uintptr_t at = pages.begin; at < pages.end;
       at += std::min(kShortestZeroRun, pages.end - at)) {
    if (!IsZeroPage(id_, at)) continue;
    Range zeros = {at, at};
    while (zeros.begin > pages.begin && IsZeroPage(id_, zeros.begin - kPageSize)) {
      zeros.begin -= kPageSize;
    }
    // A run that follows other bytes is measured by the next call.
    const bool is_first = zeros.begin == range.begin;
    const size_t most = pages.end - zeros.begin;
    zeros.end =
        EndOfZeros(id_, {at, zeros.begin + (is_first ? most : std::min(most, kShortestZeroRun))});
    if (zeros.size() < kShortestZeroRun) continue;
    return is_first ? Run{zeros, true} : Run{{range.begin, zeros.begin}, false};
  }
  return {range, false};
}

size_t Instance::CountData(Range range) {
  size_t bytes = 0;
  for (auto piece = FirstAfter(range.begin); piece != pieces_.end(); ++piece) {
    if ((*piece)->address >= range.end) break;
    Range rest = Intersect((*piece)->addresses(), range);
    if (mirror_) bytes += mirror_->CountMarked(std::exchange(rest, {}));
    while (!rest.empty()) {
      const Run run = FirstRunIn(rest);
      bytes += run.zeros ? 0 : run.size();
      rest.begin = run.end;
    }
  }
  return bytes;
}

void Instance::AddPiece(Piece& piece) {
  if (mirror_) mirror_->NoteUse(piece.addresses());
  // Not all stores to other memory mark large cards.
  if (!mirror_ && !piece.segment->is_file()) NoteWrite(piece.addresses());
  pieces_.Insert(FirstAfter(piece.address), &piece);
}

void Instance::RemovePiece(Piece& piece) { pieces_.Erase(FirstAfter(piece.address)); }

void Instance::Vacate(Range range) {
  while (Piece* const piece = FirstPieceIn(range)) {
    const Range common = Intersect(piece->addresses(), range);
    const size_t begin = piece->begin + (common.begin - piece->address);
    piece->segment->SwapOut({begin, begin + common.size()});
  }
}

void Instance::Claim(Range range) {
  claims_.Update(range, [](uint32_t count) { return count + 1; });
  claimed_pages_->Assign(range.begin / kPageSize, range.end / kPageSize, true);
}

uintptr_t Instance::FirstUnclaimed(uintptr_t from, size_t size) {
  return claimed_pages_->FirstGap(from / kPageSize, size / kPageSize) * kPageSize;
}

void Instance::Unclaim(Range range) {
  claims_.Update(range, [](uint32_t count) { return count - 1; });
  claims_.ForEach(range, [&](RangeMap::Run run) {
    if (run.value != 0) return;
    claimed_pages_->Assign(run.begin / kPageSize, run.end / kPageSize, false);
    // Shared memory stays in the instance until a process needs it elsewhere.
    while (mirror_ && !run.empty()) {
      const Piece* const piece = FirstPieceIn(run);
      mirror_->Forget({run.begin, piece != nullptr ? piece->address : run.end});
      run.begin = piece != nullptr ? piece->addresses().end : run.end;
    }
  });
}

}  // namespace kernel
