// Preopened directories, opening, and the data of files.

#include "host/filesystem.h"

#include <fcntl.h>
#include <sys/stat.h>

#include <cerrno>
#include <iterator>

#include "host/extensions.h"
#include "host/filesystem_abi.h"

namespace kernel::host {

struct WasiPreopen {
  FileHandle directory;
  WasiList<char> path;
};

struct WasiRead {
  WasiList<uint8_t> bytes;
  bool at_end;
};

template <typename T>
struct FileStreamResult {
  bool failed;
  union {
    T value;
    struct {
      bool closed;
      int32_t handle;  // unless the stream is closed
    } error;
  };
};

struct OptionalFileError {
  bool present;
  uint8_t code;
};

WASI_IMPORT("filesystem/preopens", "get-directories")
void wasi_get_directories(WasiList<WasiPreopen>* result);
WASI_IMPORT("filesystem/types", "[resource-drop]descriptor") void wasi_drop_file(int32_t self);
FILESYSTEM_IMPORT("open-at")
void wasi_open_at(int32_t self, int32_t path_flags, const char* path, size_t size,
                  int32_t open_flags, int32_t flags, FileResult<FileHandle>* result);
FILESYSTEM_IMPORT("get-type") void wasi_get_type(int32_t self, FileResult<>* result);
FILESYSTEM_IMPORT("read")
void wasi_read_file(int32_t self, uint64_t length, uint64_t offset, FileResult<WasiRead>* result);
FILESYSTEM_IMPORT("write")
void wasi_write_file(int32_t self, const uint8_t* bytes, size_t size, uint64_t offset,
                     FileResult<uint64_t>* result);
FILESYSTEM_IMPORT("set-size") void wasi_set_size(int32_t self, uint64_t size, FileResult<>* result);
FILESYSTEM_IMPORT("sync") void wasi_sync(int32_t self, FileResult<>* result);
FILESYSTEM_IMPORT("sync-data") void wasi_sync_data(int32_t self, FileResult<>* result);
FILESYSTEM_IMPORT("append-via-stream")
void wasi_append_via_stream(int32_t self, FileResult<int32_t>* result);
WASI_IMPORT("filesystem/types", "filesystem-error-code")
void wasi_file_error_code(int32_t error, OptionalFileError* result);
WASI_IMPORT("io/streams", "[method]output-stream.check-write")
void wasi_file_check_write(int32_t self, FileStreamResult<uint64_t>* result);
WASI_IMPORT("io/streams", "[method]output-stream.write")
void wasi_file_stream_write(int32_t self, const uint8_t* bytes, size_t size,
                            FileStreamResult<char>* result);
WASI_IMPORT("io/streams", "[resource-drop]output-stream") void wasi_file_drop_stream(int32_t self);
WASI_IMPORT("io/error", "[method]error.to-debug-string")
void wasi_file_describe_error(int32_t self, WasiList<char>* result);
WASI_IMPORT("io/error", "[resource-drop]error") void wasi_file_drop_error(int32_t self);

namespace {

constinit bool has_extensions = false;

// Asks only a host that marks its hashes, since a NUL in a path makes some others trap.
bool DescribeMount(FileHandle directory, MetadataHash& answer) {
  return GetHash(directory, "", answer) == 0 && answer.upper >> 32 == kModeMark &&
         GetHash(directory, kMountPath, answer) == 0;
}

// How many bytes a stream has written before it failed; see extensions.h.
long WrittenBefore(int32_t error) {
  WasiList<char> text;
  wasi_file_describe_error(error, &text);
  long count = 0;
  for (const char digit : std::string_view(text.items, text.size)) {
    if (digit < '0' || digit > '9') break;
    count = 10 * count + (digit - '0');
  }
  FreeResult(text.items);
  return count;
}

}  // namespace

long FromFileError(uint8_t code) {
  static constexpr uint8_t kErrors[] = {
      EACCES,  EAGAIN,    EALREADY,        EBADF,      EBUSY,  EDEADLK, EDQUOT,    EEXIST,
      EFBIG,   EILSEQ,    EINPROGRESS,     EINTR,      EINVAL, EIO,     EISDIR,    ELOOP,
      EMLINK,  EMSGSIZE,  ENAMETOOLONG,    ENODEV,     ENOENT, ENOLCK,  ENOMEM,    ENOSPC,
      ENOTDIR, ENOTEMPTY, ENOTRECOVERABLE, EOPNOTSUPP, ENOTTY, ENXIO,   EOVERFLOW, EPERM,
      EPIPE,   EROFS,     ESPIPE,          ETXTBSY,    EXDEV};
  return code < std::size(kErrors) ? -kErrors[code] : -EIO;
}

uint32_t FromFileType(uint8_t type) {
  static constexpr uint16_t kTypes[] = {S_IFREG, S_IFBLK, S_IFCHR, S_IFDIR,
                                        S_IFIFO, S_IFLNK, S_IFREG, S_IFSOCK};
  return kTypes[type % std::size(kTypes)];
}

String Concatenate(std::string_view first, std::string_view second) {
  String result(first);
  result.append(second);
  return result;
}

Vector<Preopen> GetPreopens() {
  WasiList<WasiPreopen> list;
  wasi_get_directories(&list);
  Vector<Preopen> preopens(list.size);
  size_t count = 0;
  for (const auto& [directory, path] : list.span()) {
    MetadataHash mount;
    const bool described = DescribeMount(directory, mount);
    has_extensions |= described;
    if (has_extensions && !described) {
      CloseFile(directory);
    } else {
      Preopen& preopen = preopens[count++];
      preopen.directory = directory;
      preopen.path.append(path.items, path.size);
      preopen.read_only = described && mount.lower != 0;
      preopen.is_shared = described && mount.upper == kSharedMount;
      preopen.is_simulated = described && mount.upper == kSimulatedMount;
    }
    FreeResult(path.items);
  }
  FreeResult(list.items);
  while (preopens.size() > count) preopens.pop_back();
  return preopens;
}

bool HasFileExtensions() { return has_extensions; }

long OpenAt(FileHandle directory, std::string_view name, int flags) {
  enum { kCreate = 1, kDirectory = 2, kExclusive = 4 };
  const int open_flags = ((flags & O_CREAT) != 0 ? kCreate : 0) |
                         ((flags & O_DIRECTORY) != 0 ? kDirectory : 0) |
                         ((flags & O_EXCL) != 0 ? kExclusive : 0);
  // O_RDONLY, O_WRONLY and O_RDWR are one less than WASI's bits for reading and writing.
  const int access = (flags & O_PATH) != 0 ? 0 : (flags & 3) + 1;
  FileResult<FileHandle> result;
  wasi_open_at(directory, 0, name.data(), name.size(), open_flags, access, &result);
  return result.failed ? result.error() : result.value;
}

long Reopen(FileHandle file, int flags) { return OpenAt(file, kOwnFilePath, flags); }

long CreateUnnamed(FileHandle directory) { return OpenAt(directory, kUnnamedPath, O_RDWR); }

void CloseFile(FileHandle file) { wasi_drop_file(file); }

long GetType(FileHandle file) {
  FileResult<> result;
  wasi_get_type(file, &result);
  return result.failed ? result.error() : static_cast<long>(FromFileType(result.value));
}

long ReadFile(FileHandle file, Bytes to, int64_t offset, bool may_wait, bool& at_end) {
  const uint64_t length = to.size() + (has_extensions && !may_wait ? kReadCachedLength : 0);
  FileResult<WasiRead> result;
  const ByteDestination destination(to);
  wasi_read_file(file, length, offset, &result);
  if (result.failed) return result.error();
  at_end = result.value.at_end;
  return static_cast<long>(destination.Take(result.value.bytes));
}

long LoadFile(FileHandle file, size_t size, int64_t offset) {
  FileResult<WasiRead> result;
  wasi_read_file(file, kLoadLength + size, offset, &result);
  return result.error() == -EALREADY ? 0 : result.error();
}

long WriteFile(FileHandle file, ConstBytes from, int64_t offset) {
  FileResult<uint64_t> result;
  wasi_write_file(file, from.data(), from.size(), offset, &result);
  return result.failed ? result.error() : static_cast<long>(result.value);
}

long SyncFile(FileHandle file, bool data_only) {
  FileResult<> result;
  if (data_only) {
    wasi_sync_data(file, &result);
  } else {
    wasi_sync(file, &result);
  }
  return result.error();
}

long AppendFile(FileHandle file, ConstBytes from) {
  FileResult<int32_t> stream;
  wasi_append_via_stream(file, &stream);
  if (stream.failed) return stream.error();
  // The shim's streams for files always permit as much as one write(2) can pass.
  FileStreamResult<uint64_t> permit;
  wasi_file_check_write(stream.value, &permit);
  FileStreamResult<char> result;
  wasi_file_stream_write(stream.value, from.data(), from.size(), &result);
  wasi_file_drop_stream(stream.value);
  if (!result.failed) return static_cast<long>(from.size());
  if (result.error.closed) return -EIO;
  OptionalFileError error;
  wasi_file_error_code(result.error.handle, &error);
  const long written = WrittenBefore(result.error.handle);
  wasi_file_drop_error(result.error.handle);
  if (written > 0) return written;
  return error.present ? FromFileError(error.code) : -EIO;
}

long ResizeFile(FileHandle file, int64_t size) {
  FileResult<> result;
  wasi_set_size(file, size, &result);
  return result.error();
}

}  // namespace kernel::host
