#include "mm/write_back.h"

#include <algorithm>
#include <utility>

#include "base/list.h"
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

// Views that track stores: those of files on a disk, and those whose stores another shared view may
// have to show.
constinit List<FileView, OnDisk> disk_views;
constinit List<FileView, Overlapping> overlapping_views;

constinit Nanoseconds last_write_back = 0;

// Stores that cannot be written are tried again later; fsync and msync report the error.
long FlushDiskFiles() {
  if (disk_views.empty()) return 0;
  Inode& any = *disk_views.front()->source().inode;
  long result = 0;
  any.MarkStores(true);
  for (FileView& view : disk_views) result = std::min(result, view.FlushRange(0, kLargestFile));
  any.MarkStores(false);
  return result;
}

void WriteBack(Timer& /*timer*/) {
  FlushDiskFiles();
  last_write_back = host::Now();
}

void WriteBackAtExit() {
  // A shared kernel outlives the process, and its copies do not compete with the program's memory.
  if (!disk_views.empty() && disk_views.front()->pages().segment == nullptr) CleanCopy::ExpectEnd();
  FlushDiskFiles();
}

// The next call starts it again, so it does not keep waking a program that only waits.
constinit Timer write_back_timer(WriteBack, Timer::Urgency::kPrompt);
constinit ExitHook exit_hook{WriteBackAtExit};

void ScheduleWriteBack() {
  Nanoseconds interval = kShortestInterval;
  for (const FileView& view : disk_views) {
    interval += static_cast<Nanoseconds>(view.compared() / 1024) * kIntervalPerKibibyte;
  }
  write_back_timer.Start(last_write_back + interval);
}

// Flushes what the view has in common with others, each byte once. Returns whether there is any.
bool FlushOverlaps(FileView& view, const FileViews& others) {
  for (int64_t done = view.begin_offset();;) {
    auto matches = others.In(done, view.end_offset());
    if (matches.front() == &view) ++matches;
    const FileView* const other = matches.front();
    if (other == nullptr) return done > view.begin_offset();
    view.FlushRange(std::max(done, other->begin_offset()), other->end_offset());
    done = other->end_offset();
  }
}

void BeforeCall() {
  // On Linux a store survives SIGKILL. So it must be in the file before anyone can learn of it.
  const bool flushes = !disk_views.empty() && disk_views.front()->source().inode->IsSimulated();
  if (flushes) FlushDiskFiles();
  for (FileView& view : overlapping_views) {
    bool overlaps = false;
    for (const FileViews& others : view.file().shared_views()) {
      overlaps = FlushOverlaps(view, others) || overlaps;
    }
    if (!overlaps) view.ListNode<Overlapping>::Unlink();
  }
  if (flushes || disk_views.empty()) return;
  if (write_back_timer.deadline() == kNever) ScheduleWriteBack();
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
  const int64_t old_size = std::exchange(file->size, std::max(file->size, end));
  long result = 0;
  for (const FileViews& views : file->all_views()) {
    for (FileView& view : views.In(std::min(old_size, offset), end)) {
      result = std::min(result, view.ShowWrite(offset, end));
    }
  }
  return result;
}

long AfterResize(Inode& inode, int64_t size) {
  MappedFile* const file = MappedFile::Find(inode);
  if (file == nullptr) return 0;
  const int64_t old_size = std::exchange(file->size, size);
  for (const FileViews& views : file->all_views()) {
    for (FileView& view : views.In(std::min(old_size, size), std::max(old_size, size))) {
      view.ShowSize();
    }
  }
  return 0;
}

long BeforeSync(Inode* inode) {
  if (inode == nullptr) return FlushDiskFiles();
  MappedFile* const file = MappedFile::Find(*inode);
  return file != nullptr ? file->Flush(0, kLargestFile) : 0;
}

bool IsMappedForWriting(Inode& inode) {
  MappedFile* const file = MappedFile::Find(inode);
  if (file == nullptr) return false;
  for (const FileViews& views : file->shared_views()) {
    for (const FileView& view : views.All()) {
      if (view.source().may_write) return true;
    }
  }
  return false;
}

}  // namespace

void WatchView(FileView& view) {
  if (view.tracks_stores() && view.file().id().device != kMemoryDevice) disk_views.PushBack(view);
  if (view.source().shared) {
    for (FileView& each : view.file().storing_views().In(view.begin_offset(), view.end_offset())) {
      overlapping_views.PushBack(each);
    }
  }
  mapping_hooks = {BeforeAccess, AfterWrite, AfterResize, BeforeSync, IsMappedForWriting};
  call_hooks.before_call = BeforeCall;
  AddExitHook(exit_hook);
}

}  // namespace kernel
