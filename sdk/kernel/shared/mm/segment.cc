#include "shared/mm/segment.h"

#include <algorithm>
#include <cstring>
#include <utility>

#include "host/instances.h"

namespace kernel {
namespace {

using State = Piece::State;

// Up to this size, a part of a mapped file is not worth a search for its holes and stores.
constexpr size_t kLargestDenseFile = size_t{4} << 20;

constinit uint32_t last_serial = 0;

uint32_t NextSerial() {
  if (++last_serial == 0) ++last_serial;
  return last_serial;
}

bool HasBytes(const Piece& piece) {
  return piece.state == State::kSwapped || piece.state == State::kInInstance;
}

Range AddressesOf(const Piece& piece, Range part) {
  const uintptr_t address = piece.address + (part.begin - piece.begin);
  return {address, address + part.size()};
}

// For a piece in an instance or a block.
host::Location LocationOf(const Piece& piece, size_t offset) {
  const uintptr_t address = piece.address + (offset - piece.begin);
  return piece.instance != nullptr ? host::Location{piece.instance->id(), address}
                                   : host::KernelLocation(piece.block->data() + address);
}

// For a piece that has bytes.
void CopyPart(host::Location to, const Piece& piece, Range part) {
  if (piece.snapshot) return CopyFromSnapshot(to, *piece.snapshot, AddressesOf(piece, part));
  host::Copy(to, LocationOf(piece, part.begin), part.size());
}

// Null if the part had better be copied, or must be.
Ref<CardTree> TakeSnapshot(const Piece& piece, Range part) {
  constexpr size_t kSmallestSnapshot = size_t{16} << 10;
  Mirror* const mirror = piece.instance != nullptr ? piece.instance->mirror() : nullptr;
  if (mirror == nullptr || part.size() < kSmallestSnapshot) return piece.snapshot;
  return mirror->Save(AddressesOf(piece, part));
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
  const Instance::Run run = piece.instance->FirstRunIn(AddressesOf(piece, part));
  part.end = part.begin + run.size();
  return run.zeros;
}

// The same by a snapshot of the piece, in large steps and without reading the memory.
bool BeginsWithHole(const Piece& piece, const CardTree& snapshot, Range& part) {
  constexpr size_t kStep = size_t{64} << 10;
  const Range addresses = AddressesOf(piece, part);
  size_t zeros = 0;
  while (zeros < part.size() && snapshot.Find((addresses.begin + zeros) / kCardSize) == nullptr) {
    zeros += kCardSize - (addresses.begin + zeros) % kCardSize;
  }
  part.end = part.begin + std::min(std::max(zeros, kStep), part.size());
  return zeros >= kStep;
}

// For a piece that has bytes, and is about to leave their place.
void CopyToInstance(const Piece& piece, Instance& instance, Range target) {
  if (instance.mirror() != nullptr && piece.address == target.begin) {
    if (const Ref<CardTree> snapshot = TakeSnapshot(piece, piece)) {
      if (piece.instance != nullptr) piece.instance->mirror()->NoteVacancy(target);
      return instance.mirror()->Restore(target, *snapshot);
    }
  }
  const bool overlaps =
      piece.instance == &instance && !Intersect(piece.addresses(), target).empty();
  const bool skips_holes =
      piece.segment->is_file() && piece.size() > kLargestDenseFile && !overlaps;
  const Ref<CardTree> snapshot = skips_holes ? TakeSnapshot(piece, piece) : nullptr;
  for (Range part = piece; !part.empty(); part = {part.end, piece.end}) {
    const bool zeros = snapshot ? BeginsWithHole(piece, *snapshot, part)
                                : skips_holes && BeginsWithZeros(piece, part);
    target.end = target.begin + part.size();
    if (zeros) {
      instance.ZeroHole(target);
    } else {
      CopyPart({instance.id(), target.begin}, piece, part);
      instance.NoteWrite(target);
    }
    target.begin = target.end;
  }
}

void ZeroFor(const Segment& segment, Instance& instance, Range addresses) {
  if (segment.is_file() && addresses.size() > kLargestDenseFile)
    return instance.ZeroHole(addresses);
  instance.Zero(addresses);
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

Segment::Segment(Kind kind) : serial_(NextSerial()), kind_(kind) {}

Segment::~Segment() {
  while (!pieces_.empty()) Remove(*pieces_.back());
}

ChunkedArray<Piece*>::Iterator Segment::FirstAfter(size_t offset) const {
  return pieces_.PartitionPoint([&](const Piece* piece) { return piece->end <= offset; });
}

Piece* Segment::FirstIn(Range range) const {
  const auto first = range.empty() ? pieces_.end() : FirstAfter(range.begin);
  return first != pieces_.end() && (*first)->begin < range.end ? *first : nullptr;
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
  pieces_.Insert(FirstAfter(range.begin), piece);
  return *piece;
}

void Segment::Remove(Piece& piece) {
  Leave(piece, State::kDead);
  pieces_.Erase(FirstAfter(piece.begin));
  delete &piece;
}

// Returns the upper part.
Piece& Segment::SplitAt(Piece& piece, size_t offset) {
  Piece& upper = Add({offset, std::exchange(piece.end, offset)}, piece.state);
  upper.address = piece.address + piece.size();
  upper.instance = piece.instance;
  upper.block = piece.block;
  upper.snapshot = piece.snapshot;
  if (upper.instance != nullptr) upper.instance->AddPiece(upper);
  return upper;
}

Piece& Segment::Isolate(Piece& piece, Range range) {
  if (range.end < piece.end) SplitAt(piece, range.end);
  return range.begin > piece.begin ? SplitAt(piece, range.begin) : piece;
}

// For a piece in an instance.
void Segment::JoinWithNeighbors(Piece& piece) {
  // Returns the position of the piece that has the upper one's offsets afterwards.
  const auto join_with_previous = [&](auto position) {
    if (position == pieces_.begin() || position == pieces_.end()) return position;
    Piece& lower = **std::prev(position);
    Piece& upper = **position;
    if (lower.instance != upper.instance || lower.end != upper.begin ||
        lower.addresses().end != upper.address) {
      return position;
    }
    upper.instance->RemovePiece(upper);
    lower.end = upper.end;
    delete &upper;
    return std::prev(pieces_.Erase(position));
  };
  join_with_previous(std::next(join_with_previous(FirstAfter(piece.begin))));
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
  piece.snapshot = nullptr;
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

// For a part that is about to leave its place, and its marks with that.
void Segment::KeepStores(const Piece& piece, Range part) {
  if (!is_file() || piece.instance == nullptr) return;
  if (part.size() <= kLargestDenseFile) return SetChanged(part, true);
  CollectStores(part);
}

// The piece may be gone afterwards.
void Segment::MoveTo(Piece& piece, Instance& instance, uintptr_t address) {
  const Range target = {address, address + piece.size()};
  KeepStores(piece, piece);
  // What it overlaps of itself stays where it is until the copy.
  if (piece.instance == &instance) {
    const Range own = piece.addresses();
    instance.Vacate(Intersect(target, {0, own.begin}));
    instance.Vacate(Intersect(target, {own.end, UINTPTR_MAX}));
  } else {
    instance.Vacate(target);
  }
  if (HasBytes(piece)) {
    CopyToInstance(piece, instance, target);
  } else if (piece.state != State::kDead) {
    instance.leftovers.ForEach(target, [&](RangeMap::Run run) {
      if (run.value == 0 || (run.value == serial_ && piece.state == State::kAny)) return;
      ZeroFor(*this, instance, run);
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
  Instance& instance = *extent.residence.instance;
  range = Intersect(range, extent.offsets());
  Range vacant;
  ForEachPart(range, [&](Piece& piece, Range part) {
    if (LiesAt(piece, extent)) return;
    // Making room piece by piece would cut what lies there in the same places. Processes that take
    // turns would then collect each other's cuts, such as every stack pointer that one has had.
    if (piece.instance == nullptr && part.end > vacant.end) {
      vacant = part;
      for (const Piece* next; (next = FirstIn({vacant.end, range.end})) != nullptr;) {
        if (next->begin != vacant.end || next->instance != nullptr) break;
        vacant.end = std::min(next->end, range.end);
      }
      instance.Vacate({extent.AddressOf(vacant.begin), extent.AddressOf(vacant.end)});
    }
    MoveTo(Isolate(piece, part), instance, extent.AddressOf(part.begin));
  });
}

void Segment::SwapOut(Range range) {
  if (is_file())
    ForEachPart(range, [&](const Piece& piece, Range part) { KeepStores(piece, part); });
  while (Piece* const first = FirstIn(range)) {
    Range part = Intersect(*first, range);
    const bool dead = BeginsDead(part);
    Ref<CardTree> snapshot = dead ? nullptr : TakeSnapshot(*first, part);
    const bool zeros = !dead && !snapshot && BeginsWithZeros(*first, part);
    range.begin = part.end;
    if (first->instance == nullptr) continue;
    Piece& piece = Isolate(*first, part);
    Instance& instance = *piece.instance;
    const Range addresses = piece.addresses();
    const bool needs_block = !dead && !zeros && !snapshot;
    Ref<SwapBlock> block = needs_block ? SwapBlock::Create(part.size(), part.begin) : nullptr;
    if (block) CopyPart(host::KernelLocation(block->data()), piece, part);
    lost_ = lost_ || (needs_block && !block);
    Leave(piece, block || snapshot ? State::kSwapped : zeros ? State::kZeros : State::kDead);
    if (zeros) instance.leftovers.Assign(addresses, 0);
    if (snapshot) {
      piece.address = addresses.begin;
      instance.mirror()->NoteVacancy(addresses);
    }
    piece.block = std::move(block);
    piece.snapshot = std::move(snapshot);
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
    if (piece.instance != nullptr) bytes += piece.instance->CountData(AddressesOf(piece, part));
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
    Ref<CardTree> snapshot = dead || direct != nullptr ? nullptr : TakeSnapshot(*original, part);
    const bool zeros = !dead && !snapshot && BeginsWithZeros(*original, part);
    range.begin = part.end;
    if (zeros) {
      Add(part, State::kZeros);
    } else if (dead || !HasBytes(*original)) {
      Add(part, dead ? State::kDead : original->state);
    } else if (direct != nullptr) {
      CopyPart({direct->id(), part.begin}, *original, part);
      direct->NoteWrite(part);
      Adopt(part, *direct, part.begin);
    } else if (original->block || snapshot) {
      Piece& piece = Add(part, State::kSwapped);
      piece.block = original->block;
      piece.snapshot = std::move(snapshot);
      piece.address = AddressesOf(*original, part).begin;
    } else {
      Ref<SwapBlock> block = SwapBlock::Create(part.size(), part.begin);
      if (!block) return false;
      CopyPart(host::KernelLocation(block->data()), *original, part);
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
    CopyPart(host::KernelLocation(&to[at]), piece, part);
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
    Piece& piece = HasBytes(whole) && !whole.snapshot ? whole : Isolate(whole, part);
    if (!MakeWritable(piece)) return;
    host::Copy(LocationOf(piece, part.begin), host::KernelLocation(&from[part.begin - offset]),
               part.size());
    if (piece.instance != nullptr) piece.instance->NoteWrite(AddressesOf(piece, part));
  });
}

void Segment::Zero(Range range) {
  ForEachPart(range, [&](Piece& piece, Range part) {
    if (piece.instance != nullptr) {
      ZeroFor(*this, *piece.instance, AddressesOf(piece, part));
    } else {
      Leave(Isolate(piece, part), State::kZeros);
    }
  });
}

void Segment::CollectStores(Range range) {
  ForEachPart(range, [](const Piece& piece, Range part) {
    if (piece.instance != nullptr) piece.instance->CollectStores(AddressesOf(piece, part));
  });
}

void Segment::SetChanged(Range range, bool changed) {
  changed_.Assign({range.begin - range.begin % kPageSize, WholePages(range.end)}, changed ? 1 : 0);
}

Range Segment::FirstChanged(Range range) const {
  while (!range.empty()) {
    const RangeMap::Run run = changed_.FirstIn(range);
    if (run.value != 0) return {run.begin, run.end};
    range.begin = run.end;
  }
  return range;
}

}  // namespace kernel
