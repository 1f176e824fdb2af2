#include "fs/regular_file.h"

#include <sys/inotify.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>

#include "fs/hooks.h"
#include "fs/path_file.h"
#include "process/limits.h"
#include "signal/send.h"
#include "system_call.h"

namespace kernel {
namespace {

// The most that is joined into one write to the host.
constexpr size_t kLargestJoin = 1 << 20;

long ExceedSizeLimit() {
  RaiseSignal(SIGXFSZ);
  return -EFBIG;
}

int64_t LargestSize(Inode& inode) {
  return largest_size_hook != nullptr ? largest_size_hook(inode) : kLargestFile;
}

// Shortens a write to what RLIMIT_FSIZE and the largest file allow.
long LimitWrite(IoVector& vector, int64_t offset, int64_t largest) {
  const uint64_t limit = SoftLimit(RLIMIT_FSIZE);
  if (static_cast<uint64_t>(offset) >= limit) return ExceedSizeLimit();
  if (offset >= largest) return -EFBIG;
  const uint64_t room = std::min<uint64_t>(limit, largest) - offset;
  if (room < vector.remaining()) vector.Truncate(static_cast<size_t>(room));
  return 0;
}

// Whether it is the file in the simulator's /dev/antithesis.
bool IsAssertionFile(const Entry& entry) {
  const Entry* const parent = entry.parent();
  return parent != nullptr && parent->is_mount() && parent->name() == "antithesis";
}

class RegularFile final : public PathFile {
 public:
  RegularFile(Entry& entry, int flags, Inode* synced) : PathFile(entry, flags), synced_(synced) {}

  long Read(IoVector& vector) override {
    const MutexLock lock(position_mutex_);
    const long count = ReadAt(vector, position_);
    if (count > 0) position_ += count;
    return count;
  }

  long Write(IoVector& vector) override {
    long count = 0;
    {
      const MutexLock lock(position_mutex_);
      count = WriteAndAdvance(vector, position_);
    }
    return FinishWrite(count);
  }

  long ReadAt(IoVector& vector, int64_t offset) override {
    if (mapping_hooks.before_access != nullptr) {
      RETURN_IF_ERROR(mapping_hooks.before_access(inode(), offset, vector.remaining()));
    }
    while (vector.remaining() > 0 && offset < kLargestFile) {
      const auto wanted = static_cast<long>(vector.contiguous());
      const long count =
          vector.Fill([&](Bytes to) { return inode().Read(to, offset, MayUnlock::kYes); });
      if (count < 0) return vector.DoneOr(count);
      if (count < wanted) break;
      offset += count;
    }
    if (vector.done() > 0) ReportChange(entry(), IN_ACCESS);
    return vector.DoneOr(0);
  }

  long WriteAt(IoVector& vector, int64_t offset) override {
    return FinishWrite(WriteAndAdvance(vector, offset));
  }

  int64_t Seek(int64_t offset, int whence) override {
    const MutexLock lock(position_mutex_);
    if (whence < SEEK_SET || whence > SEEK_HOLE) return -EINVAL;
    int64_t origin = whence == SEEK_CUR ? position_ : 0;
    if (whence >= SEEK_END) {
      const int64_t size = inode().Size();
      if (size < 0) return size;
      if (whence == SEEK_END) {
        origin = size;
      } else {
        // Like Linux's generic_file_llseek: all of the file counts as data.
        if (offset < 0 || offset >= size) return -ENXIO;
        if (whence == SEEK_HOLE) offset = size;
      }
    }
    if (offset < -origin || offset > kLargestFile - origin) return -EINVAL;
    return position_ = origin + offset;
  }

  long Sync(bool data_only) override { return SyncInode(synced_ ? *synced_ : inode(), data_only); }

  long SyncLastWrite(bool data_only) override {
    return SyncInode(synced_ ? *synced_ : inode(), data_only, last_write_);
  }

  long Ioctl(uint32_t request, UserAddress argument) override {
    // stdio buffers by lines where this succeeds, so no assertion waits in a buffer.
    if (request == TIOCGWINSZ && IsAssertionFile(entry())) return User<uint64_t>(argument).Write(0);
    if (request != FIONREAD) return -ENOTTY;
    const int64_t size = inode().Size();
    RETURN_IF_ERROR(size);
    return User<int>(argument).Write(static_cast<int>(size - position_));
  }

 private:
  // Leaves `position` behind what it has written. Like Linux, it appends also for pwrite.
  long WriteAndAdvance(IoVector& vector, int64_t& position) {
    if (vector.remaining() == 0) return 0;
    // Mappings that existed before F_SEAL_FUTURE_WRITE still write to the inode.
    const int* const seals = inode().seals();
    if (seals != nullptr && (*seals & (F_SEAL_WRITE | F_SEAL_FUTURE_WRITE)) != 0) return -EPERM;
    const bool appends = (flags() & O_APPEND) != 0 || vector.appends();
    const int64_t start = appends ? inode().Size() : position;
    RETURN_IF_ERROR(start);
    RETURN_IF_ERROR(LimitWrite(vector, start, LargestSize(inode())));
    const bool may_be_mapped = mapping_hooks.before_access != nullptr;
    if (may_be_mapped) {
      RETURN_IF_ERROR(mapping_hooks.before_access(inode(), start, vector.remaining()));
    }

    // The kernel lock keeps other threads' writes out from between the parts of this one.
    const bool has_parts = appends || may_be_mapped || vector.contiguous() < vector.remaining();
    const MayUnlock may_unlock = has_parts ? MayUnlock::kNo : MayUnlock::kYes;
    const bool has_rivals = appends && inode().IsShared();
    const bool joins = has_rivals || inode().IsSimulated();
    long count = 0;
    do {
      const int64_t offset = start + static_cast<int64_t>(vector.done());
      const auto write = [&](ConstBytes from) {
        return has_rivals ? inode().Append(from) : inode().Write(from, offset, may_unlock);
      };
      count = joins ? WriteJoined(vector, write) : vector.Drain(write);
    } while (count > 0 && vector.remaining() > 0);
    if (vector.done() == 0) return count;

    position = start + static_cast<int64_t>(vector.done());
    if (has_rivals) position = std::max(position, inode().Size());
    if (mapping_hooks.after_write != nullptr) {
      RETURN_IF_ERROR(mapping_hooks.after_write(inode(), start, vector.done()));
    }
    ReportChange(entry(), IN_MODIFY);
    last_write_ = {start, position};
    return vector.DoneOr(0);
  }

  // Joins the vector's parts, so that neither another process's write nor a simulated kill can
  // come between them. A short write ends the call.
  template <typename Function>
  static long WriteJoined(IoVector& vector, Function write) {
    const Buffer joined(std::min(vector.remaining(), kLargestJoin));
    if (!joined) return -ENOMEM;
    vector.CopyIn(joined.bytes());
    const long count = write(joined.bytes());
    if (const size_t left = joined.size() - std::max(count, 0L); left > 0) {
      vector.Rewind(left);
      vector.Truncate(0);
    }
    return count;
  }

  long FinishWrite(long count) {
    // O_SYNC includes the bit of O_DSYNC.
    if (count > 0 && (flags() & O_DSYNC) != 0) {
      RETURN_IF_ERROR(SyncLastWrite((flags() & O_SYNC) != O_SYNC));
    }
    return count;
  }

  const Ref<Inode> synced_;
  Mutex position_mutex_;
  int64_t position_ = 0;
  FileRange last_write_;
};

}  // namespace

Ref<File> NewRegularFile(Entry& entry, int flags, Inode* synced) {
  return MakeRef<RegularFile>(entry, flags, synced);
}

long ResizeFile(Entry& entry, int64_t size) {
  Inode& inode = entry.inode();
  if (static_cast<uint64_t>(size) > SoftLimit(RLIMIT_FSIZE) && size > inode.Size()) {
    return ExceedSizeLimit();
  }
  if (size > LargestSize(inode)) return -EFBIG;
  RETURN_IF_ERROR(inode.Resize(size));
  ReportChange(entry, IN_MODIFY | kAttributeSet);
  return mapping_hooks.after_resize != nullptr ? mapping_hooks.after_resize(inode, size) : 0;
}

long SyncInode(Inode& inode, bool data_only, FileRange range) {
  if (mapping_hooks.before_sync != nullptr) RETURN_IF_ERROR(mapping_hooks.before_sync(&inode));
  return inode.Sync(data_only, range);
}

}  // namespace kernel
