// Reading, writing, seeking and syncing, on any kind of file.

#include <unistd.h>

#include "fd/table.h"
#include "fd/transfer_flags.h"
#include "system_call.h"

namespace kernel {
namespace {

using Segments = User<IoVector::Segment>;

enum class Direction : bool { kRead, kWrite };

// In place of an offset: the call uses and moves the file's position.
constexpr int64_t kAtPosition = -1;

// `Address` is that of a buffer or of segments.
template <Direction kDirection, typename Address>
long Transfer(int descriptor, Address address, size_t size, int64_t offset, bool appends = false) {
  const Ref<File> file = GetFile(descriptor);
  if (!file) return -EBADF;
  IoVector vector;
  const long error = vector.Import(
      address, size, kDirection == Direction::kRead ? WindowUse::kFill : WindowUse::kRead);
  if (!(kDirection == Direction::kRead ? file->readable() : file->writable())) {
    const bool seekable = offset == kAtPosition || file->Seek(0, SEEK_CUR) != -ESPIPE;
    return seekable ? -EBADF : -ESPIPE;
  }
  RETURN_IF_ERROR(error);
  if (offset > INT64_MAX - static_cast<int64_t>(vector.remaining())) return -EINVAL;
  if (kDirection == Direction::kRead) {
    return offset == kAtPosition ? file->Read(vector) : file->ReadAt(vector, offset);
  }
  vector.set_appends(appends);
  return offset == kAtPosition ? file->Write(vector) : file->WriteAt(vector, offset);
}

template <Direction kDirection, typename Address>
long TransferAt(int descriptor, Address address, size_t size, int64_t offset) {
  return offset < 0 ? -EINVAL : Transfer<kDirection>(descriptor, address, size, offset);
}

long Sync(int descriptor, bool data_only) {
  const Ref<File> file = GetFile(descriptor);
  return file ? file->Sync(data_only) : -EBADF;
}

}  // namespace

SYSTEM_CALL(read, (int descriptor, UserAddress buffer, size_t size)) {
  return Transfer<Direction::kRead>(descriptor, buffer, size, kAtPosition);
}

SYSTEM_CALL(write, (int descriptor, UserAddress buffer, size_t size)) {
  return Transfer<Direction::kWrite>(descriptor, buffer, size, kAtPosition);
}

SYSTEM_CALL(readv, (int descriptor, Segments segments, size_t count)) {
  return Transfer<Direction::kRead>(descriptor, segments, count, kAtPosition);
}

SYSTEM_CALL(writev, (int descriptor, Segments segments, size_t count)) {
  return Transfer<Direction::kWrite>(descriptor, segments, count, kAtPosition);
}

SYSTEM_CALL(pread64,
            (int descriptor, UserAddress buffer, size_t size, uint32_t low, uint32_t high)) {
  return TransferAt<Direction::kRead>(descriptor, buffer, size, Join(low, high));
}

SYSTEM_CALL(pwrite64,
            (int descriptor, UserAddress buffer, size_t size, uint32_t low, uint32_t high)) {
  return TransferAt<Direction::kWrite>(descriptor, buffer, size, Join(low, high));
}

SYSTEM_CALL(preadv,
            (int descriptor, Segments segments, size_t count, uint32_t low, uint32_t high)) {
  return TransferAt<Direction::kRead>(descriptor, segments, count, Join(low, high));
}

SYSTEM_CALL(pwritev,
            (int descriptor, Segments segments, size_t count, uint32_t low, uint32_t high)) {
  return TransferAt<Direction::kWrite>(descriptor, segments, count, Join(low, high));
}

SYSTEM_CALL(preadv2, (int descriptor, Segments segments, size_t count, uint32_t low, uint32_t high,
                      TransferFlags flags)) {
  if (Join(low, high) < kAtPosition) return -EINVAL;
  RETURN_IF_ERROR(flags.Check());
  return Transfer<Direction::kRead>(descriptor, segments, count, Join(low, high));
}

SYSTEM_CALL(pwritev2, (int descriptor, Segments segments, size_t count, uint32_t low, uint32_t high,
                       TransferFlags flags)) {
  if (Join(low, high) < kAtPosition) return -EINVAL;
  RETURN_IF_ERROR(flags.Check());
  const Ref<File> file = GetFile(descriptor);
  const long written =
      Transfer<Direction::kWrite>(descriptor, segments, count, Join(low, high), flags.appends());
  return written > 0 ? flags.FinishWrite(*file, written) : written;
}

SYSTEM_CALL(_llseek,
            (int descriptor, uint32_t high, uint32_t low, User<int64_t> result, uint32_t whence)) {
  const Ref<File> file = GetFile(descriptor);
  if (!file) return -EBADF;
  if (whence > SEEK_HOLE) return -EINVAL;
  const int64_t position = file->Seek(Join(low, high), static_cast<int>(whence));
  RETURN_IF_ERROR(position);
  return result.Write(position);
}

SYSTEM_CALL(fsync, (int descriptor)) { return Sync(descriptor, false); }

SYSTEM_CALL(fdatasync, (int descriptor)) { return Sync(descriptor, true); }

}  // namespace kernel
