#include "fd/table.h"

#include <cerrno>
#include <utility>

#include "process/process.h"

namespace kernel {

int DescriptorTable::LowestFree(int lowest) const {
  while (Find(all_used_below_) != nullptr) ++all_used_below_;
  int descriptor = std::max(lowest, all_used_below_);
  while (Find(descriptor) != nullptr) ++descriptor;
  return descriptor;
}

long DescriptorTable::Add(Ref<File> file, bool close_on_exec, int lowest) {
  const int descriptor = LowestFree(lowest);
  if (descriptor >= limit_) return -EMFILE;
  Replace(descriptor, std::move(file), close_on_exec);
  return descriptor;
}

void DescriptorTable::Replace(int descriptor, Ref<File> file, bool close_on_exec) {
  while (size() <= descriptor) slots_.emplace_back();
  // Closing may block, so the table is complete first.
  const Slot old = std::exchange(slots_[descriptor], {std::move(file), close_on_exec});
  if (old.file) old.file->DescriptorClosed();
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
