#include "shared/mm/mirror.h"

#include <algorithm>
#include <bit>
#include <cstring>
#include <iterator>
#include <span>
#include <utility>

#include "gate/card_table.h"
#include "shared/mm/swap.h"
#include "shared/mm/wide_scans.h"

namespace kernel {
namespace {

// A part of a card table.
alignas(kCacheLine) constinit uint64_t marks[2048] = {};

Range CardsAround(Range range) {
  return {range.begin / kCardSize, (range.end + kCardSize - 1) / kCardSize};
}

Range CardsWithin(Range range) {
  return {(range.begin + kCardSize - 1) / kCardSize, range.end / kCardSize};
}

Range AddressesOf(Range cards) { return {cards.begin * kCardSize, cards.end * kCardSize}; }

// The program has evicted the cards from the CPU's caches since the last switch. Asking for this
// many before using the first makes the misses overlap.
constexpr size_t kCardsPerBatch = 48;

// WebAssembly has no instruction for this.
void Prefetch(const uint8_t* card) {
  if (card == nullptr) return;
  const volatile uint8_t* const bytes = card;
#pragma GCC unroll 8
  for (size_t at = 0; at < kCardSize; at += kCacheLine) static_cast<void>(bytes[at]);
}

// Writes cards to one memory. They are complete when it is destroyed, and must not change before.
class Writer final : public CardTree::Observer {
 public:
  explicit Writer(host::InstanceId instance) : instance_(instance) {}
  ~Writer() { Flush(); }

  // Null stands for zeros.
  void Write(uintptr_t address, const uint8_t* bytes, size_t size) {
    if (bytes == nullptr && count_ > 0) {
      Part& last = parts_[count_ - 1];
      if (last.bytes == nullptr && last.address + last.size == address) {
        last.size += size;
        return;
      }
    }
    if (count_ == kCardsPerBatch) Flush();
    parts_[count_++] = {address, bytes, size};
  }

  void Changed(size_t card, const uint8_t* bytes) override {
    Write(card * kCardSize, bytes, kCardSize);
  }

 private:
  struct Part {
    uintptr_t address;
    const uint8_t* bytes;
    size_t size;
  };

  void Flush() {
    const std::span parts(parts_, std::exchange(count_, 0));
    for (const Part& part : parts) {
      if (part.size == kCardSize) Prefetch(part.bytes);
    }
    for (const auto [address, bytes, size] : parts) {
      if (bytes == nullptr) {
        host::Zero({instance_, address}, size);
      } else {
        host::Copy({instance_, address}, host::KernelLocation(bytes), size);
      }
    }
  }

  const host::InstanceId instance_;
  Part parts_[kCardsPerBatch];
  size_t count_ = 0;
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
      : mirror_(mirror),
        cards_(cards),
        found_(cards.begin),
        loaded_{0, found_ > 0 ? found_ - 1 : 0} {}

  // The next few of such cards; empty after the last.
  std::span<const size_t> Next() {
    size_t count = 0;
    // Each of a word's eight marks adds at most two cards.
    while (count + 2 * sizeof marks[0] <= kCardsPerBatch && (word_ < words_ || Load())) {
      if (marks[word_] == 0) {
        word_ += CountZeroWords(&marks[word_], words_ - word_);
        continue;
      }
      const size_t first = loaded_.begin + word_ * sizeof marks[0];
      if (!std::exchange(has_unmarked_, true)) UnmarkLoadedFrom(first);
      for (uint64_t word = marks[word_++]; word != 0;) {
        const int byte = std::countr_zero(word) / 8;
        word &= ~(uint64_t{0xff} << (byte * 8));
        found_ = std::max(found_, first + byte);
        while (found_ < std::min(first + byte + 2, cards_.end)) batch_[count++] = found_++;
      }
    }
    return {batch_, count};
  }

  // Makes the scan remove the marks that it finds. Those at both ends stay, because they also stand
  // for cards outside of the range.
  void Unmark() { unmarked_ = {cards_.begin, cards_.end - 1}; }

 private:
  static_assert(std::endian::native == std::endian::little);

  // Reads the next part of the table, unless the range has ended.
  bool Load() {
    loaded_ = {loaded_.end, std::min(loaded_.end + sizeof marks, cards_.end)};
    if (loaded_.empty()) return false;
    word_ = 0;
    words_ = (loaded_.size() + sizeof marks[0] - 1) / sizeof marks[0];
    marks[words_ - 1] = 0;
    host::Copy(host::KernelLocation(marks), {mirror_.instance_, mirror_.table_ + loaded_.begin},
               loaded_.size());
    has_unmarked_ = false;
    return true;
  }

  void UnmarkLoadedFrom(size_t card) const {
    const Range part = Intersect({card, loaded_.end}, unmarked_);
    if (!part.empty()) host::Zero({mirror_.instance_, mirror_.table_ + part.begin}, part.size());
  }

  const Mirror& mirror_;
  const Range cards_;
  // No card before this one is returned any more.
  size_t found_;
  // The cards whose marks are in `marks`, the words that those fill, and the next of these.
  Range loaded_;
  size_t words_ = 0;
  size_t word_ = 0;
  Range unmarked_;
  bool has_unmarked_ = false;
  size_t batch_[kCardsPerBatch];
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

void Mirror::ForgetRecentMarks() { std::ranges::fill(marked_, 0); }

bool Mirror::SaveCard(size_t card) {
  alignas(kCacheLine) static constinit uint8_t staged[kCardSize] = {};
  uint8_t* const own = contents_.FindUnshared(card);
  host::Copy(host::KernelLocation(own != nullptr ? own : staged), {instance_, card * kCardSize},
             kCardSize);
  return own != nullptr || contents_.Store(card, staged);
}

Ref<CardTree> Mirror::Save(Range range) {
  const Range cards = CardsAround(range);
  ForgetRecentMarks();
  Scan scan(*this, cards);
  scan.Unmark();
  for (std::span<const size_t> batch; !(batch = scan.Next()).empty();) {
    const uint8_t* stored[kCardsPerBatch];
    for (size_t i = 0; i < batch.size(); ++i) stored[i] = contents_.Find(batch[i]);
    for (size_t i = 0; i < batch.size(); ++i) Prefetch(stored[i]);
    for (const size_t card : batch) {
      if (SaveCard(card)) continue;
      Mark(AddressesOf({card, cards.end}));
      return nullptr;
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
    ForgetRecentMarks();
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
      for (std::span<const size_t> batch; !(batch = scan.Next()).empty();) {
        for (const size_t card : batch) writer.Changed(card, snapshot.Find(card));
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
  while (const size_t count = scan.Next().size()) cards += count;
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
