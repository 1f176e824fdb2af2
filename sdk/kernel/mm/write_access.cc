#include "mm/write_access.h"

#include <algorithm>

namespace kernel {

void WriteAccess::Group::Merge(const Group& other) {
  begin = std::min(begin, other.begin);
  end = std::max(end, other.end);
  count += other.count;
  has_writable = has_writable || other.has_writable;
  has_read_only = has_read_only || other.has_read_only;
}

WriteAccess::Fit WriteAccess::FitOf(const Group& group, UserAddress begin, UserAddress end) {
  if (begin < group.begin || end > group.end) return Fit::kOverlaps;
  return begin == group.begin && end == group.end ? Fit::kEquals : Fit::kContains;
}

WriteAccess::Fit WriteAccess::BestFit(UserAddress begin, UserAddress end) const {
  Fit best = Fit::kOverlaps;
  for (const Group& group : groups_) best = std::max(best, FitOf(group, begin, end));
  return best;
}

WriteAccess::Group WriteAccess::Candidates(UserAddress begin, UserAddress end, Fit enough) const {
  const Fit least = std::min(BestFit(begin, end), enough);
  Group sum;
  for (const Group& group : groups_) {
    if (FitOf(group, begin, end) >= least) sum.Merge(group);
  }
  return sum;
}

void WriteAccess::Add(const Group& added) {
  if (added.count == 0) return;
  for (Group& group : groups_) {
    if (FitOf(group, added.begin, added.end) != Fit::kEquals) continue;
    group.Merge(added);
    return;
  }
  groups_.push_back(added);
}

void WriteAccess::AddMapping(UserAddress begin, UserAddress end, bool may_write) {
  Add({begin, end, 1, may_write, !may_write});
}

void WriteAccess::RemoveMapping(UserAddress begin, UserAddress end) {
  Group rest = Candidates(begin, end);
  if (rest.count > 0) --rest.count;
  const Fit best = BestFit(begin, end);
  std::erase_if(groups_, [&](const Group& group) { return FitOf(group, begin, end) == best; });
  Add(rest);
}

WriteAccess WriteAccess::Remapped(UserAddress begin, UserAddress end, UserAddress to,
                                  size_t size) const {
  Group moved = Candidates(begin, end);
  moved.count = std::min(moved.count, 1U);
  moved.begin = to;
  moved.end = to + size;
  WriteAccess access;
  access.Add(moved);
  return access;
}

void WriteAccess::Extend(UserAddress begin, UserAddress end, size_t size) {
  const WriteAccess grown = Remapped(begin, end, begin, size);
  RemoveMapping(begin, end);
  for (const Group& group : grown.groups_) Add(group);
}

bool WriteAccess::IsReadOnly(UserAddress begin, UserAddress end) const {
  const Group meant = Candidates(begin, end);
  return meant.has_read_only && !meant.has_writable;
}

bool WriteAccess::MayBecomeWritable(UserAddress begin, UserAddress end) const {
  return !Candidates(begin, end, Fit::kContains).has_read_only;
}

}  // namespace kernel
