#include "mm/card_marks.h"

#include <algorithm>
#include <cstring>

#include "host/memory.h"
#include "mm/sparse.h"

namespace kernel {
namespace {

constexpr uint8_t kNewMark = 1;
constexpr uint8_t kOldMark = 2;

constinit uint8_t staged_marks[2048] = {};

}  // namespace

Range CardMarks::CardsFor(Range range) const {
  if (range.empty()) return {};
  return {std::max<uintptr_t>(range.begin >> format.bits, 1) - 1,
          ((range.end - 1) >> format.bits) + 1};
}

Range CardMarks::AddressesFor(Range cards) const {
  const uintptr_t end = std::min<uintptr_t>(cards.end + 1, host::kMostMemory >> format.bits);
  return {cards.begin << format.bits, end << format.bits};
}

Range CardMarks::FirstRun(Range cards, uint8_t kinds) const {
  const auto matches = [kinds](uint8_t mark) { return (mark & kinds) != 0; };
  Range run = {cards.begin, cards.begin};
  while (run.end < cards.end) {
    const Bytes part(staged_marks, std::min(cards.end - run.end, sizeof staged_marks));
    Read(run.end, part);
    auto at = part.begin();
    if (run.empty()) {
      at = IsZero(part) ? part.end() : std::find_if(at, part.end(), matches);
      run.begin += at - part.begin();
    }
    at = std::find_if_not(at, part.end(), matches);
    run.end += at - part.begin();
    if (at != part.end()) break;
  }
  return run;
}

Range CardMarks::TakeFirstRun(Range cards) const {
  const Range run = FirstRun(cards, kNewMark);
  Fill(run, kOldMark);
  return run;
}

Range CardMarks::FirstMarked(Range range) const {
  if (table == 0) return range;
  const Range run = FirstRun(CardsFor(range), kNewMark | kOldMark);
  return run.empty() ? Range{range.end, range.end} : Intersect(AddressesFor(run), range);
}

void CardMarks::Mark(Range range) const {
  if (table == 0 || range.empty()) return;
  const uintptr_t first = range.begin >> format.bits;
  Fill({first, std::max(first + 1, (range.end - 1) >> format.bits)}, kNewMark);
}

void CardMarks::Fill(Range cards, uint8_t mark) const {
  const size_t step = std::min(cards.size(), sizeof staged_marks);
  std::memset(staged_marks, mark, step);
  for (; !cards.empty(); cards.begin += step) {
    Write(cards.begin, {staged_marks, std::min(step, cards.size())});
  }
}

}  // namespace kernel
