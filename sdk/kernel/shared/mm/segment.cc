#include "shared/mm/segment.h"

#include <algorithm>
#include <cstring>
#include <utility>

#include "host/instances.h"

namespace kernel {
namespace {

using State = Piece::State;

constinit uint32_t last_serial = 0;

uint32_t NextSerial() {
  if (++last_serial == 0) ++last_serial;
  return last_serial;
}

host::Location InKernelMemory(const uint8_t* bytes) {
  return {host::kKernelInstance, reinterpret_cast<uintptr_t>(bytes)};
}

bool HasBytes(const Piece& piece) {
  return piece.state == State::kSwapped || piece.state == State::kInInstance;
}

// For a piece that has bytes.
host::Location LocationOf(const Piece& piece, size_t offset) {
  const uintptr_t address = piece.address + (offset - piece.begin);
  return piece.instance != nullptr ? host::Location{piece.instance->id(), address}
                                   : InKernelMemory(piece.block->data() + address);
}

bool LiesAt(const Piece& piece, const Extent& extent) {
  return piece.instance == extent.residence.instance &&
         piece.address == extent.AddressOf(piece.begin);
}

// Cuts a part of a piece to its first run of zeros or of other bytes, and returns whether it is
// zeros.
bool BeginsWithZeros(const Piece& piece, Range& part) {
  // Small parts are quicker to copy than to search, so that waits until swap space fills up.
  constexpr size_t kLargestSmallPart = size_t{256} << 10;
  constexpr size_t kLittleSwap = size_t{32} << 20;
  if (piece.instance == nullptr) return false;
  if (part.size() <= kLargestSmallPart && SwapInUse() < kLittleSwap) return false;
  const uintptr_t address = LocationOf(piece, part.begin).address;
  const Instance::Run run = piece.instance->FirstRunIn({address, address + part.size()});
  part.end = part.begin + run.size();
  return run.zeros;
}

void AddToSegment(Extent& extent) {
  extent.segment->extents().Insert(extent, static_cast<int64_t>(extent.offset),
                                   static_cast<int64_t>(extent.offsets().end));
}

}  // namespace

Extent::Extent(Residence& owner, Range addresses, Segment& mapped, size_t first_offset)
    : Range(addresses), residence(owner), segment(&mapped), offset(first_offset) {
  AddToSegment(*this);
  residence.misplaced.PushBack(*this);
}

Extent::~Extent() { segment->extents().Remove(*this); }

void Extent::CutAt(uintptr_t address) {
  segment->extents().Remove(*this);
  end = address;
  AddToSegment(*this);
}

Segment::Segment() : serial_(NextSerial()) {}

Segment::~Segment() {
  while (!pieces_.empty()) Remove(*pieces_.back());
}

size_t Segment::IndexAfter(size_t offset) const {
  const auto is_before = [&](const Piece* piece) { return piece->end <= offset; };
  return std::partition_point(pieces_.begin(), pieces_.end(), is_before) - pieces_.begin();
}

Piece* Segment::FirstIn(Range range) const {
  const size_t index = range.empty() ? pieces_.size() : IndexAfter(range.begin);
  return index < pieces_.size() && pieces_[index]->begin < range.end ? pieces_[index] : nullptr;
}

template <typename Visit>
void Segment::ForEachPart(Range range, Visit visit) const {
  while (Piece* const piece = FirstIn(range)) {
    const Range part = Intersect(*piece, range);
    visit(*piece, part);
    range.begin = part.end;
  }
}

template <typename Visit>
void Segment::ForEachLivePart(Visit visit) {
  for (const Piece* const piece : pieces_) {
    for (Range part = *piece; !part.empty(); part = {part.end, piece->end}) {
      if (!BeginsDead(part)) visit(*piece, part);
    }
  }
}

template <typename Visit>
void Segment::ForEachGap(Range range, Visit visit) {
  while (!range.empty()) {
    const Piece* const next = FirstIn(range);
    const Range gap = {range.begin, next != nullptr ? next->begin : range.end};
    range.begin = next != nullptr ? next->end : range.end;
    if (!gap.empty()) visit(gap);
  }
}

Piece& Segment::Add(Range range, State state) {
  auto* const piece = new Piece;
  static_cast<Range&>(*piece) = range;
  piece->segment = this;
  piece->state = state;
  pieces_.insert(pieces_.begin() + static_cast<ptrdiff_t>(IndexAfter(range.begin)), piece);
  return *piece;
}

void Segment::Remove(Piece& piece) {
  Leave(piece, State::kDead);
  pieces_.erase(pieces_.begin() + static_cast<ptrdiff_t>(IndexAfter(piece.begin)));
  delete &piece;
}

// Returns the upper part.
Piece& Segment::SplitAt(Piece& piece, size_t offset) {
  Piece& upper = Add({offset, std::exchange(piece.end, offset)}, piece.state);
  upper.address = piece.address + piece.size();
  upper.instance = piece.instance;
  upper.block = piece.block;
  if (upper.instance != nullptr) upper.instance->AddPiece(upper);
  return upper;
}

Piece& Segment::Isolate(Piece& piece, Range range) {
  if (range.end < piece.end) SplitAt(piece, range.end);
  return range.begin > piece.begin ? SplitAt(piece, range.begin) : piece;
}

// For a piece in an instance.
void Segment::JoinWithNeighbors(Piece& piece) {
  const auto join_with_next = [&](size_t index) {
    Piece& lower = *pieces_[index];
    Piece& upper = *pieces_[index + 1];
    if (lower.instance != upper.instance || lower.end != upper.begin ||
        lower.addresses().end != upper.address) {
      return;
    }
    upper.instance->RemovePiece(upper);
    lower.end = upper.end;
    pieces_.erase(pieces_.begin() + static_cast<ptrdiff_t>(index + 1));
    delete &upper;
  };
  const size_t index = IndexAfter(piece.begin);
  if (index + 1 < pieces_.size()) join_with_next(index);
  if (index > 0) join_with_next(index - 1);
}

Range Segment::DeadPartOf(const ThreadStack& stack) {
  Range dead;
  for (const ThreadStack& each : stacks_) {
    if (each.low == stack.low) dead = each.dead();
  }
  return dead;
}

bool Segment::BeginsDead(Range& range) {
  for (const ThreadStack& stack : stacks_) {
    if (Intersect({stack.low, stack.top}, range).empty()) continue;
    const Range dead = Intersect(DeadPartOf(stack), range);
    if (dead.empty()) continue;
    if (dead.begin == range.begin) {
      range = dead;
      return true;
    }
    range.end = dead.begin;
  }
  return false;
}

// Gives up the place at which the piece lies.
void Segment::Leave(Piece& piece, State state) {
  if (piece.instance != nullptr) {
    piece.instance->RemovePiece(piece);
    piece.instance->leftovers.Assign(piece.addresses(), serial_);
  }
  piece.state = state;
  piece.instance = nullptr;
  piece.block = nullptr;
  piece.address = 0;
}

// Tells the address spaces that have the piece elsewhere than where it lies now.
void Segment::Displace(const Piece& piece) {
  for (Extent& extent : ExtentsIn(piece)) {
    if (!extent.ListNode<Extent>::linked() && !LiesAt(piece, extent)) {
      extent.residence.misplaced.PushBack(extent);
    }
  }
}

// The piece may be gone afterwards.
void Segment::MoveTo(Piece& piece, Instance& instance, uintptr_t address) {
  const Range target = {address, address + piece.size()};
  // What it overlaps of itself stays where it is until the copy.
  if (piece.instance == &instance) {
    const Range own = piece.addresses();
    instance.Vacate(Intersect(target, {0, own.begin}));
    instance.Vacate(Intersect(target, {own.end, UINTPTR_MAX}));
  } else {
    instance.Vacate(target);
  }
  if (HasBytes(piece)) {
    host::Copy({instance.id(), address}, LocationOf(piece, piece.begin), piece.size());
  } else if (piece.state != State::kDead) {
    instance.leftovers.ForEach(target, [&](RangeMap::Run run) {
      if (run.value == 0 || (run.value == serial_ && piece.state == State::kAny)) return;
      host::Zero({instance.id(), run.begin}, run.size());
    });
  }
  Leave(piece, State::kInInstance);
  piece.instance = &instance;
  piece.address = address;
  instance.AddPiece(piece);
  Displace(piece);
  JoinWithNeighbors(piece);
}

void Segment::Place(Extent& extent, Range range) {
  ForEachPart(Intersect(range, extent.offsets()), [&](Piece& piece, Range part) {
    if (LiesAt(piece, extent)) return;
    MoveTo(Isolate(piece, part), *extent.residence.instance, extent.AddressOf(part.begin));
  });
}

void Segment::SwapOut(Range range) {
  while (Piece* const first = FirstIn(range)) {
    Range part = Intersect(*first, range);
    const bool dead = BeginsDead(part);
    const bool zeros = !dead && BeginsWithZeros(*first, part);
    range.begin = part.end;
    if (first->instance == nullptr) continue;
    Piece& piece = Isolate(*first, part);
    Instance& instance = *piece.instance;
    const Range addresses = piece.addresses();
    Ref<SwapBlock> block = dead || zeros ? nullptr : SwapBlock::Create(part.size(), part.begin);
    if (block)
      host::Copy(InKernelMemory(block->data()), LocationOf(piece, part.begin), part.size());
    lost_ = lost_ || (!dead && !zeros && !block);
    Leave(piece, block ? State::kSwapped : zeros ? State::kZeros : State::kDead);
    if (zeros) instance.leftovers.Assign(addresses, 0);
    piece.block = std::move(block);
    Displace(piece);
  }
}

void Segment::Commit(Range range, Contents contents) {
  ForEachGap(range, [&](Range gap) {
    Piece& piece = Add(gap, contents == Contents::kZeros ? State::kZeros : State::kAny);
    // Placing it right away spares a growing heap the walk over all its pieces.
    Extent* const first = ExtentsIn(gap).front();
    if (first != nullptr && Intersect(first->offsets(), gap).size() == gap.size()) {
      Place(*first, gap);
    } else {
      Displace(piece);
    }
  });
}

void Segment::Discard(Range range) {
  ForEachPart(range, [&](Piece& piece, Range part) { Remove(Isolate(piece, part)); });
}

size_t Segment::CountCommitted(Range range) const {
  size_t bytes = 0;
  ForEachPart(range, [&](const Piece&, Range part) { bytes += part.size(); });
  return bytes;
}

size_t Segment::CountLive() {
  size_t bytes = 0;
  ForEachLivePart([&](const Piece&, Range part) { bytes += part.size(); });
  return bytes;
}

size_t Segment::CountData() {
  size_t bytes = 0;
  ForEachLivePart([&](const Piece& piece, Range part) {
    if (piece.block) bytes += part.size();
    if (piece.instance == nullptr) return;
    const uintptr_t address = LocationOf(piece, part.begin).address;
    bytes += piece.instance->CountData({address, address + part.size()});
  });
  return bytes;
}

void Segment::AddDead(Range range) {
  ForEachGap(range, [&](Range gap) { Displace(Add(gap, State::kDead)); });
}

void Segment::Adopt(Range range, Instance& instance, uintptr_t address) {
  if (range.empty()) return;
  Piece& piece = Add(range, State::kInInstance);
  piece.instance = &instance;
  piece.address = address;
  instance.AddPiece(piece);
  JoinWithNeighbors(piece);
}

bool Segment::CopyFrom(Segment& source, Range range, Instance* direct) {
  while (const Piece* const original = source.FirstIn(range)) {
    Range part = Intersect(*original, range);
    const bool dead = source.BeginsDead(part);
    const bool zeros = !dead && BeginsWithZeros(*original, part);
    range.begin = part.end;
    if (zeros) {
      Add(part, State::kZeros);
    } else if (dead || !HasBytes(*original)) {
      Add(part, dead ? State::kDead : original->state);
    } else if (direct != nullptr) {
      host::Copy({direct->id(), part.begin}, LocationOf(*original, part.begin), part.size());
      Adopt(part, *direct, part.begin);
    } else if (original->block) {
      Piece& piece = Add(part, State::kSwapped);
      piece.block = original->block;
      piece.address = original->address + (part.begin - original->begin);
    } else {
      Ref<SwapBlock> block = SwapBlock::Create(part.size(), part.begin);
      if (!block) return false;
      host::Copy(InKernelMemory(block->data()), LocationOf(*original, part.begin), part.size());
      Add(part, State::kSwapped).block = std::move(block);
    }
  }
  return true;
}

void Segment::CopyZerosFrom(const Segment& source, Range range) {
  source.ForEachPart(range, [&](const Piece&, Range part) { Add(part, State::kZeros); });
}

Segment::Location Segment::Locate(size_t offset) const {
  const Piece* const piece = FirstIn({offset, offset + 1});
  if (piece == nullptr) return {nullptr, 0};
  return {piece->instance, piece->address + (offset - piece->begin)};
}

void Segment::Read(size_t offset, Bytes to) const {
  size_t done = 0;
  ForEachPart({offset, offset + to.size()}, [&](const Piece& piece, Range part) {
    if (!HasBytes(piece)) return;
    const size_t at = part.begin - offset;
    std::memset(&to[done], 0, at - done);
    host::Copy(InKernelMemory(&to[at]), LocationOf(piece, part.begin), part.size());
    done = at + part.size();
  });
  if (done < to.size()) std::memset(&to[done], 0, to.size() - done);
}

// Gives the piece bytes of its own.
bool Segment::MakeWritable(Piece& piece) {
  if (piece.instance != nullptr || (piece.block && piece.block->references() == 1)) return true;
  Ref<SwapBlock> block = SwapBlock::Create(piece.size(), piece.begin);
  if (!block) {
    lost_ = true;
    return false;
  }
  Read(piece.begin, {block->data(), piece.size()});
  Leave(piece, State::kSwapped);
  piece.block = std::move(block);
  return true;
}

void Segment::Write(size_t offset, ConstBytes from) {
  ForEachPart({offset, offset + from.size()}, [&](Piece& whole, Range part) {
    Piece& piece = HasBytes(whole) ? whole : Isolate(whole, part);
    if (!MakeWritable(piece)) return;
    host::Copy(LocationOf(piece, part.begin), InKernelMemory(&from[part.begin - offset]),
               part.size());
  });
}

void Segment::Zero(Range range) {
  ForEachPart(range, [&](Piece& piece, Range part) {
    if (piece.instance != nullptr) {
      host::Zero(LocationOf(piece, part.begin), part.size());
    } else {
      Leave(Isolate(piece, part), State::kZeros);
    }
  });
}

}  // namespace kernel
