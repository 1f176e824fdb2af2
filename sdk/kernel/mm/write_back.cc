#include "mm/write_back.h"

#include <algorithm>

#include "base/containers.h"
#include "fs/hooks.h"
#include "host/clock.h"
#include "mm/file_view.h"
#include "process/exit.h"
#include "system_call.h"
#include "wait/timer.h"

namespace kernel {
namespace {

// With these, finding the stores takes a few percent of a busy program's time.
constexpr Nanoseconds kShortestInterval = 20 * kMillisecond;
constexpr Nanoseconds kIntervalPerKibibyte = 10 * kMillisecond / 1024;

// Whether some view may have stores that belong on a disk, or that another view has to show. Each
// is cleared when a search finds no such view.
constinit bool may_have_disk_stores = false;
constinit bool may_have_overlaps = false;

constinit Nanoseconds last_write_back = 0;

// Stores that cannot be written are tried again later; fsync and msync report the error.
long FlushDiskFiles() {
  long result = 0;
  for (MappedFile& file : MappedFiles()) {
    if (file.id.device != kMemoryDevice) result = std::min(result, file.Flush(0, kLargestFile));
  }
  return result;
}

void WriteBack(Timer& /*timer*/) {
  FlushDiskFiles();
  last_write_back = host::Now();
}

// The next call starts it again, so it does not keep waking a program that only waits.
constinit Timer write_back_timer(WriteBack, Timer::Urgency::kPrompt);
constinit ExitHook exit_hook{[] { FlushDiskFiles(); }};

void ScheduleWriteBack() {
  may_have_disk_stores = false;
  Nanoseconds interval = kShortestInterval;
  for (MappedFile& file : MappedFiles()) {
    for (const FileView& view : file.views) {
      if (!view.tracks_stores() || file.id.device == kMemoryDevice) continue;
      may_have_disk_stores = true;
      interval += static_cast<Nanoseconds>(view.backed() / 1024) * kIntervalPerKibibyte;
    }
  }
  if (may_have_disk_stores) write_back_timer.Start(last_write_back + interval);
}

void FlushFor(const FileView& other, FileView& view) {
  if (!view.tracks_stores()) return;
  may_have_overlaps = true;
  view.FlushRange(other.begin_offset(), other.end_offset());
}

void FlushOverlaps() {
  may_have_overlaps = false;
  for (MappedFile& file : MappedFiles()) {
    // In the order of their offsets, since a program may map thousands of windows of one file.
    Vector<FileView*> views;
    for (FileView& view : file.views) {
      if (view.source().shared) views.push_back(&view);
    }
    const auto begin_of = [](const FileView* view) { return view->begin_offset(); };
    if (!std::ranges::is_sorted(views, {}, begin_of)) {
      std::ranges::make_heap(views, {}, begin_of);
      std::ranges::sort_heap(views, {}, begin_of);
    }
    for (size_t first = 0; first < views.size(); ++first) {
      FileView& view = *views[first];
      for (size_t next = first + 1;
           next < views.size() && views[next]->begin_offset() < view.end_offset(); ++next) {
        FlushFor(*views[next], view);
        FlushFor(view, *views[next]);
      }
    }
  }
}

void BeforeCall() {
  if (may_have_overlaps) FlushOverlaps();
  if (may_have_disk_stores && write_back_timer.deadline() == kNever) ScheduleWriteBack();
}

int64_t EndOf(int64_t offset, size_t size) {
  return std::min(offset, kLargestFile) +
         static_cast<int64_t>(std::min<uint64_t>(size, kLargestFile));
}

long BeforeAccess(Inode& inode, int64_t offset, size_t size) {
  MappedFile* const file = MappedFile::Find(inode);
  return file != nullptr ? file->Flush(offset, EndOf(offset, size)) : 0;
}

long AfterWrite(Inode& inode, int64_t offset, size_t size) {
  MappedFile* const file = MappedFile::Find(inode);
  if (file == nullptr || size == 0) return 0;
  const int64_t end = EndOf(offset, size);
  file->size = std::max(file->size, end);
  long result = 0;
  for (FileView& view : file->views) result = std::min(result, view.ShowWrite(offset, end));
  return result;
}

long AfterResize(Inode& inode, int64_t size) {
  MappedFile* const file = MappedFile::Find(inode);
  if (file == nullptr) return 0;
  file->size = size;
  long result = 0;
  for (FileView& view : file->views) result = std::min(result, view.ShowSize());
  return result;
}

long BeforeSync(Inode* inode) {
  if (inode == nullptr) return FlushDiskFiles();
  MappedFile* const file = MappedFile::Find(*inode);
  return file != nullptr ? file->Flush(0, kLargestFile) : 0;
}

bool IsMappedForWriting(Inode& inode) {
  MappedFile* const file = MappedFile::Find(inode);
  if (file == nullptr) return false;
  for (const FileView& view : file->views) {
    if (view.source().shared && view.source().may_write) return true;
  }
  return false;
}

}  // namespace

void WatchViews() {
  may_have_disk_stores = may_have_overlaps = true;
  mapping_hooks = {BeforeAccess, AfterWrite, AfterResize, BeforeSync, IsMappedForWriting};
  call_hooks.before_call = BeforeCall;
  AddExitHook(exit_hook);
}

}  // namespace kernel
