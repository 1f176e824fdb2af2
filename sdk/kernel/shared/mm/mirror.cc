#include "shared/mm/mirror.h"

#include <algorithm>
#include <cstring>
#include <iterator>

#include "gate/card_table.h"
#include "shared/mm/swap.h"
#include "shared/mm/wide_scans.h"

namespace kernel {
namespace {

// A call of the host costs as much as copying a few cards, so runs of them pass through here.
alignas(kCacheLine) constinit uint8_t staged[32 * kCardSize] = {};

// A part of a card table.
alignas(kCacheLine) constinit uint64_t marks[2048] = {};

Range CardsAround(Range range) {
  return {range.begin / kCardSize, (range.end + kCardSize - 1) / kCardSize};
}

Range CardsWithin(Range range) {
  return {(range.begin + kCardSize - 1) / kCardSize, range.end / kCardSize};
}

Range AddressesOf(Range cards) { return {cards.begin * kCardSize, cards.end * kCardSize}; }

// Joins adjacent writes to one memory. They are complete when it is destroyed.
class Writer final : public CardTree::Observer {
 public:
  explicit Writer(host::InstanceId instance) : instance_(instance) {}
  ~Writer() { Flush(); }

  // Null stands for zeros.
  void Write(uintptr_t address, const uint8_t* bytes, size_t size) {
    const bool zeros = bytes == nullptr;
    if (address != run_.end || zeros != zeros_ || (!zeros && run_.size() + size > sizeof staged)) {
      Flush();
      run_ = {address, address};
      zeros_ = zeros;
    }
    if (!zeros) std::memcpy(staged + run_.size(), bytes, size);
    run_.end += size;
  }

  void Changed(size_t card, const uint8_t* bytes) override {
    Write(card * kCardSize, bytes, kCardSize);
  }

 private:
  void Flush() {
    if (run_.empty()) return;
    if (zeros_) return host::Zero({instance_, run_.begin}, run_.size());
    host::Copy({instance_, run_.begin}, host::KernelLocation(staged), run_.size());
  }

  const host::InstanceId instance_;
  Range run_;
  bool zeros_ = false;
};

// Marks the cards that have left a mirror.
class Marker final : public CardTree::Observer {
 public:
  explicit Marker(Mirror& mirror) : mirror_(mirror) {}
  ~Marker() { mirror_.Mark(AddressesOf(run_)); }

  void Changed(size_t card, const uint8_t* /*bytes*/) override {
    if (card != run_.end) {
      mirror_.Mark(AddressesOf(run_));
      run_.begin = card;
    }
    run_.end = card + 1;
  }

 private:
  Mirror& mirror_;
  Range run_;
};

}  // namespace

// Finds the cards of a range that may differ from the mirror. Only one scan exists at a time.
class Mirror::Scan {
 public:
  Scan(const Mirror& mirror, Range cards)
      : mirror_(mirror), cards_(cards), next_(cards.begin > 0 ? cards.begin - 1 : 0) {}

  // The next run of such cards; empty after the last.
  Range Next() {
    while (next_ < cards_.end && !IsMarked(next_)) Advance();
    const size_t begin = next_;
    while (next_ < cards_.end && IsMarked(next_)) ++next_;
    return begin == next_ ? Range{} : Intersect({begin, next_ + 1}, cards_);
  }

  // Makes the scan remove the marks that it finds. Those at both ends stay, because they also stand
  // for cards outside of the range.
  void Unmark() { unmarked_ = {cards_.begin, cards_.end - 1}; }

 private:
  bool IsMarked(size_t card) {
    if (card >= loaded_.end) {
      loaded_ = {card, std::min(card + sizeof marks, cards_.end)};
      host::Copy(host::KernelLocation(marks), {mirror_.instance_, mirror_.table_ + card},
                 loaded_.size());
      has_unmarked_ = false;
    }
    if (reinterpret_cast<const uint8_t*>(marks)[card - loaded_.begin] == 0) return false;
    if (!has_unmarked_) {
      const Range rest = Intersect({card, loaded_.end}, unmarked_);
      if (!rest.empty()) host::Zero({mirror_.instance_, mirror_.table_ + rest.begin}, rest.size());
      has_unmarked_ = true;
    }
    return true;
  }

  // Moves on by at least one card, and not beyond a mark or what is loaded.
  void Advance() {
    ++next_;
    if ((next_ - loaded_.begin) % sizeof marks[0] != 0) return;
    const uint64_t* const words = &marks[(next_ - loaded_.begin) / sizeof marks[0]];
    next_ += CountZeroWords(words, (loaded_.end - next_) / sizeof marks[0]) * sizeof marks[0];
  }

  const Mirror& mirror_;
  const Range cards_;
  size_t next_;
  // The cards whose marks are in `marks`.
  Range loaded_;
  Range unmarked_;
  bool has_unmarked_ = false;
};

void Mirror::Mark(Range range) {
  if (range.empty()) return;
  Range cards = CardsAround(range);
  if (cards.size() > 1) --cards.end;
  if (cards.size() == 1) {
    uint32_t& known = marked_[cards.begin % std::size(marked_)];
    if (known == cards.end) return;
    known = static_cast<uint32_t>(cards.end);
  }
  const size_t step = std::min(cards.size(), sizeof marks);
  std::memset(marks, 1, step);
  for (; !cards.empty(); cards.begin += step) {
    host::Copy({instance_, table_ + cards.begin}, host::KernelLocation(marks),
               std::min(step, cards.size()));
  }
}

Ref<CardTree> Mirror::Save(Range range) {
  const Range cards = CardsAround(range);
  std::fill(std::begin(marked_), std::end(marked_), 0);
  Scan scan(*this, cards);
  scan.Unmark();
  for (Range run; !(run = scan.Next()).empty();) {
    while (!run.empty()) {
      const size_t size = std::min(AddressesOf(run).size(), sizeof staged);
      host::Copy(host::KernelLocation(staged), {instance_, AddressesOf(run).begin}, size);
      for (size_t at = 0; at < size; at += kCardSize, ++run.begin) {
        if (contents_.Store(run.begin, staged + at)) continue;
        Mark(AddressesOf({run.begin, cards.end}));
        return nullptr;
      }
    }
  }
  const auto snapshot = MakeRef<CardTree>();
  snapshot->Assign(cards, contents_, nullptr);
  return snapshot;
}

void Mirror::Restore(Range range, CardTree& snapshot) {
  const Range cards = CardsWithin(range);
  Range whole = {range.end, range.end};
  if (!cards.empty()) {
    whole = AddressesOf(cards);
    std::fill(std::begin(marked_), std::end(marked_), 0);
    // Processes that have run the same code have many equal cards. Looking for them takes as long
    // as copying them, and once is enough. A prime meets each pair of those that take turns.
    constexpr uint32_t kRestoresPerMerge = 13;
    if (restores_++ % kRestoresPerMerge == 0) contents_.ShareEqualCards(cards, snapshot);
    Writer writer(instance_);
    contents_.Assign(cards, snapshot, &writer);
    vacant_.ForEach(cards, [&](RangeMap::Run part) {
      if (part.value != 0) return;
      Scan scan(*this, part);
      scan.Unmark();
      for (Range run; !(run = scan.Next()).empty();) {
        for (; !run.empty(); ++run.begin) writer.Changed(run.begin, snapshot.Find(run.begin));
      }
    });
  }
  for (const Range edge : {Range{range.begin, whole.begin}, Range{whole.end, range.end}}) {
    CopyFromSnapshot({instance_, edge.begin}, snapshot, edge);
    Mark(edge);
  }
}

void Mirror::NoteVacancy(Range range) { vacant_.Assign(CardsWithin(range), 1); }

void Mirror::NoteUse(Range range) { vacant_.Assign(CardsAround(range), 0); }

void Mirror::Forget(Range range) {
  NoteUse(range);
  Marker marker(*this);
  contents_.Assign(CardsWithin(range), CardTree(), &marker);
}

size_t Mirror::CountMarked(Range range) {
  size_t cards = 0;
  Scan scan(*this, CardsAround(range));
  for (Range run; !(run = scan.Next()).empty();) cards += run.size();
  return cards * kCardSize;
}

void CopyFromSnapshot(host::Location to, const CardTree& snapshot, Range range) {
  Writer writer(to.instance);
  while (!range.empty()) {
    const uint8_t* const bytes = snapshot.Find(range.begin / kCardSize);
    const size_t offset = range.begin % kCardSize;
    const size_t size = std::min(kCardSize - offset, range.size());
    writer.Write(to.address, bytes != nullptr ? bytes + offset : nullptr, size);
    to.address += size;
    range.begin += size;
  }
}

}  // namespace kernel
