// The status, modes and times of files, and the space on a disk.

#include <sys/stat.h>

#include <cerrno>

#include "host/extensions.h"
#include "host/filesystem.h"
#include "host/filesystem_abi.h"
#include "system_call.h"

namespace kernel::host {

struct WasiFileTime {
  bool present;
  uint64_t seconds;
  uint32_t nanoseconds;
};

struct WasiStat {
  uint8_t type;
  uint64_t links;
  uint64_t size;
  WasiFileTime accessed;
  WasiFileTime modified;
  WasiFileTime changed;
};

FILESYSTEM_IMPORT("stat") void wasi_stat(int32_t self, FileResult<WasiStat>* result);
FILESYSTEM_IMPORT("stat-at")
void wasi_stat_at(int32_t self, int32_t path_flags, const char* path, size_t size,
                  FileResult<WasiStat>* result);
FILESYSTEM_IMPORT("metadata-hash") void wasi_hash(int32_t self, FileResult<MetadataHash>* result);
FILESYSTEM_IMPORT("metadata-hash-at")
void wasi_hash_at(int32_t self, int32_t path_flags, const char* path, size_t size,
                  FileResult<MetadataHash>* result);
FILESYSTEM_IMPORT("advise")
void wasi_advise(int32_t self, uint64_t offset, uint64_t length, int32_t advice,
                 FileResult<>* result);
FILESYSTEM_IMPORT("set-times")
void wasi_set_times(int32_t self, int32_t access_kind, uint64_t access_seconds,
                    uint32_t access_nanoseconds, int32_t kind, uint64_t seconds,
                    uint32_t nanoseconds, FileResult<>* result);
FILESYSTEM_IMPORT("set-times-at")
void wasi_set_times_at(int32_t self, int32_t path_flags, const char* path, size_t size,
                       int32_t access_kind, uint64_t access_seconds, uint32_t access_nanoseconds,
                       int32_t kind, uint64_t seconds, uint32_t nanoseconds, FileResult<>* result);

namespace {

Timespec FromFileTime(const WasiFileTime& time) {
  return time.present ? Timespec{static_cast<int64_t>(time.seconds), time.nanoseconds} : Timespec{};
}

// The cases of `new-timestamp`.
enum TimeKind : uint8_t { kKeep, kNow, kGiven };

TimeKind KindOf(Timespec time) {
  if (time.nanoseconds == UTIME_OMIT) return kKeep;
  return time.nanoseconds == UTIME_NOW ? kNow : kGiven;
}

uint32_t DefaultPermissions(uint32_t type) {
  if (type == S_IFDIR) return 0755;
  if (type == S_IFLNK) return 0777;
  return type == S_IFREG ? 0644 : 0666;
}

}  // namespace

long GetHash(FileHandle file, std::string_view name, MetadataHash& hash) {
  FileResult<MetadataHash> result;
  if (name.empty()) {
    wasi_hash(file, &result);
  } else {
    wasi_hash_at(file, 0, name.data(), name.size(), &result);
  }
  if (!result.failed) hash = result.value;
  return result.error();
}

long StatAt(FileHandle file, std::string_view name, Status& status) {
  FileResult<WasiStat> result;
  if (name.empty()) {
    wasi_stat(file, &result);
  } else {
    wasi_stat_at(file, 0, name.data(), name.size(), &result);
  }
  if (result.failed) return result.error();
  status.mode = FromFileType(result.value.type);
  status.links = static_cast<uint32_t>(result.value.links);
  status.size = result.value.size;
  status.accessed = FromFileTime(result.value.accessed);
  status.modified = FromFileTime(result.value.modified);
  status.changed = FromFileTime(result.value.changed);
  return 0;
}

long CompleteStatus(FileHandle file, std::string_view name, Status& status) {
  MetadataHash hash{};
  RETURN_IF_ERROR(GetHash(file, name, hash));
  status.inode = hash.lower;
  status.device = static_cast<uint16_t>(hash.upper);
  uint64_t allocated = S_ISLNK(status.mode) ? 0 : status.size;
  if (HasFileExtensions()) {
    const auto stored = static_cast<uint16_t>(hash.upper >> 16);
    // Only a file that may have holes has this type in its stored mode.
    if (S_ISREG(stored) && allocated != 0) {
      RETURN_IF_ERROR(GetHash(file, Concatenate(kAllocatedPrefix, name), hash));
      allocated = hash.lower;
    }
    status.mode |= stored & 07777;
  } else {
    status.mode |= DefaultPermissions(status.mode);
  }
  status.blocks = (allocated + 4095) / 4096 * 8;
  return 0;
}

long SetTimesAt(FileHandle file, std::string_view name, Timespec accessed, Timespec modified) {
  const TimeKind access_kind = KindOf(accessed);
  const TimeKind kind = KindOf(modified);
  const bool is_early =
      (access_kind == kGiven && accessed.seconds < 0) || (kind == kGiven && modified.seconds < 0);
  if (is_early && !HasFileExtensions()) return -EINVAL;
  const auto access_nanoseconds = static_cast<uint32_t>(accessed.nanoseconds);
  const auto nanoseconds = static_cast<uint32_t>(modified.nanoseconds);
  FileResult<> result;
  if (name.empty()) {
    wasi_set_times(file, access_kind, accessed.seconds, access_nanoseconds, kind, modified.seconds,
                   nanoseconds, &result);
  } else {
    wasi_set_times_at(file, 0, name.data(), name.size(), access_kind, accessed.seconds,
                      access_nanoseconds, kind, modified.seconds, nanoseconds, &result);
  }
  return result.error();
}

long SetMode(FileHandle file, uint32_t mode) {
  FileResult<> result;
  wasi_advise(file, kModeAdviceOffset + mode, kModeMark, 0, &result);
  return result.error();
}

void MarkStores(FileHandle file, bool begins) {
  FileResult<> result;
  wasi_advise(file, begins ? 1 : 0, kStoresMark, 0, &result);
}

long GetSpace(FileHandle file, uint64_t& capacity, uint64_t& free) {
  MetadataHash answer{};
  RETURN_IF_ERROR(GetHash(file, kSpacePath, answer));
  capacity = answer.lower;
  free = answer.upper;
  return 0;
}

}  // namespace kernel::host
