// wasi:filesystem in Linux's terms. Functions that return `long` return a negative errno on
// failure. Names are valid UTF-8, or the host traps. No function follows a symbolic link.

#ifndef BACKTAB_KERNEL_HOST_FILESYSTEM_H_
#define BACKTAB_KERNEL_HOST_FILESYSTEM_H_

#include <cstdint>
#include <string_view>

#include "base/containers.h"
#include "fd/file.h"

namespace kernel::host {

// The host's handle for an open file or directory.
using FileHandle = int32_t;
inline constexpr FileHandle kNoFile = -1;

struct Preopen {
  FileHandle directory;
  String path;
  bool read_only;
  // Other processes can change its files: it is a directory of the shim's host.
  bool is_shared;
  // It is a disk of the simulator, whose page cache survives a kill.
  bool is_simulated;
};

// Call this first, and once. It leaves out the shim's /dev, since the kernel has the same devices.
Vector<Preopen> GetPreopens();

// Whether the host is backtab's shim. The functions marked "Extension" need that.
bool HasFileExtensions();

// Takes the access mode, O_CREAT, O_EXCL and O_DIRECTORY from `flags`. With O_PATH, the file can
// be neither read nor written. Returns a handle.
long OpenAt(FileHandle directory, std::string_view name, int flags);
// Extension: opens an open file again, also a removed one.
long Reopen(FileHandle file, int flags);
// Extension: creates a file without a name, open for reading and writing.
long CreateUnnamed(FileHandle directory);
void CloseFile(FileHandle file);

// S_IFREG and so on.
long GetType(FileHandle file);

// In these three an empty name stands for the handle's own file.
// Sets the type, the links, the size and the times.
long StatAt(FileHandle file, std::string_view name, Status& status);
// Adds the inode number, the blocks and the permissions, which are defaults without extensions.
// In a shared directory it also adds the device.
long CompleteStatus(FileHandle file, std::string_view name, Status& status);
// The nanoseconds may be UTIME_NOW or UTIME_OMIT.
long SetTimesAt(FileHandle file, std::string_view name, Timespec accessed, Timespec modified);

// Extension: stores the permissions, and S_IFSOCK or S_IFIFO.
long SetMode(FileHandle file, uint32_t mode);
// Extension, for any file on a simulated disk: see Inode::MarkStores.
void MarkStores(FileHandle file, bool begins);
// Extension: bytes. It may be called without the kernel lock.
long GetSpace(FileHandle file, uint64_t& capacity, uint64_t& free);

// Returns the count, which may be short also before the end of the file. With extensions and
// without `may_wait`, it returns -EAGAIN rather than wait for the store.
long ReadFile(FileHandle file, Bytes to, int64_t offset, bool may_wait, bool& at_end);

// These may be called without the kernel lock.
// Extension: brings the range from the store into the host's cache.
long LoadFile(FileHandle file, size_t size, int64_t offset);
long WriteFile(FileHandle file, ConstBytes from, int64_t offset);
long SyncFile(FileHandle file, bool data_only);

// Writes at the end of the file, atomically also for other processes.
long AppendFile(FileHandle file, ConstBytes from);
long ResizeFile(FileHandle file, int64_t size);

// Returns a handle for the next two functions.
long OpenListing(FileHandle directory);
// Sets the name and the type of the next entry. Returns 1, or 0 at the end.
long ReadListing(int32_t listing, String& name, uint32_t& type);
void CloseListing(int32_t listing);

long CreateDirectoryAt(FileHandle directory, std::string_view name);
long RemoveAt(FileHandle directory, std::string_view name, bool is_directory);
// `exchange` is an extension.
long RenameAt(FileHandle directory, std::string_view name, FileHandle to, std::string_view new_name,
              bool exchange);
// An empty name, for the handle's own file, is an extension.
long LinkAt(FileHandle file, std::string_view name, FileHandle to, std::string_view new_name);
// Absolute targets are an extension.
long SymlinkAt(FileHandle directory, std::string_view name, std::string_view target);
long ReadLinkAt(FileHandle directory, std::string_view name, String& target);

}  // namespace kernel::host

#endif  // BACKTAB_KERNEL_HOST_FILESYSTEM_H_
