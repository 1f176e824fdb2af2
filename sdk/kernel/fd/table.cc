#include "fd/table.h"

#include <cerrno>
#include <utility>

#include "process/process.h"

namespace kernel {

int DescriptorTable::NextFree(int descriptor) const {
  while (Find(descriptor) != nullptr) {
    const Slot& slot = slots_[descriptor];
    descriptor += slot.open_in_large_group == kLargeGroup   ? kLargeGroup
                  : slot.open_in_small_group == kSmallGroup ? kSmallGroup
                                                            : 1;
  }
  return descriptor;
}

int DescriptorTable::LowestFree(int lowest) const {
  all_used_below_ = NextFree(all_used_below_);
  return NextFree(std::max(lowest, all_used_below_));
}

long DescriptorTable::Add(Ref<File> file, bool close_on_exec, int lowest) {
  const int descriptor = LowestFree(lowest);
  if (descriptor >= limit_) return -EMFILE;
  Replace(descriptor, std::move(file), close_on_exec);
  return descriptor;
}

void DescriptorTable::Replace(int descriptor, Ref<File> file, bool close_on_exec) {
  while (size() <= descriptor) slots_.emplace_back();
  Slot& slot = slots_[descriptor];
  const int change = (file ? 1 : 0) - (slot.file ? 1 : 0);
  slots_[descriptor & -kSmallGroup].open_in_small_group += change;
  slots_[descriptor & -kLargeGroup].open_in_large_group += change;
  slot.close_on_exec = close_on_exec;
  // Closing may block, so the table is complete first.
  const Ref<File> old = std::exchange(slot.file, std::move(file));
  if (old) old->DescriptorClosed();
}

long DescriptorTable::Close(int descriptor) {
  if (Find(descriptor) == nullptr) return -EBADF;
  all_used_below_ = std::min(all_used_below_, descriptor);
  Replace(descriptor, nullptr, false);
  return 0;
}

DescriptorTable& Descriptors() { return CurrentProcess().descriptors; }

Ref<File> GetFile(int descriptor) {
  File* const file = Descriptors().Find(descriptor);
  return file != nullptr && (file->flags() & O_PATH) == 0 ? file : nullptr;
}

}  // namespace kernel
