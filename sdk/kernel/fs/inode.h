// A file, directory, symbolic link or device, apart from its names. Disks (host_inode.h), memory
// (memory_inode.h) and synthetic trees (synthetic.h) implement it.
//
// Several objects may stand for one file: compare id(), not addresses. Functions that return `long`
// return a negative errno on failure. Names are single components other than `.` and `..`. The
// defaults are those of an inode that cannot be changed.

#ifndef BACKTAB_KERNEL_FS_INODE_H_
#define BACKTAB_KERNEL_FS_INODE_H_

#include <sys/stat.h>

#include <cstdint>
#include <string_view>

#include "base/containers.h"
#include "base/ref.h"
#include "fd/file.h"

namespace kernel {

class Entry;

// st_dev and st_ino.
struct FileId {
  uint64_t device = 0;
  uint64_t inode = 0;

  bool operator==(const FileId&) const = default;

  // For a HashIndex. Different files may have the same key.
  uint64_t key() const { return inode + (device << 56); }
};

// The st_dev of what is on no disk. Disks are numbered from 1.
inline constexpr uint64_t kMemoryDevice = 0xf0;
inline constexpr uint64_t kSyntheticDevice = 0xf1;

// The largest size of a file, as on ext4.
inline constexpr int64_t kLargestFile = (int64_t{1} << 44) - 4096;

// Offsets in a file. The default is all of it.
struct FileRange {
  int64_t begin = 0;
  int64_t end = INT64_MAX;
};

struct DirectoryEntry {
  String name;
  uint32_t type;  // S_IFREG and so on
};

void AddEntry(Vector<DirectoryEntry>& entries, std::string_view name, uint32_t type);

// The names of a directory, a few at a time. Names that are added after its start do not appear.
class Listing : public RefCounted {
 public:
  // Appends some names, or none at the end. Returns 0 or a negative errno.
  virtual long Continue(Vector<DirectoryEntry>& entries) = 0;
};

// What `statfs` reports.
struct Space {
  uint32_t magic = 0x9fa0;  // PROC_SUPER_MAGIC
  uint64_t capacity = 0;    // in bytes
  uint64_t free = 0;
};

// Whether a call may release the kernel lock while it waits for the disk.
enum class MayUnlock : bool { kNo, kYes };

class Inode : public RefCounted {
 public:
  // In place of open flags: the caller of Lookup will not open the result.
  static constexpr int kNoOpen = -1;

  // S_IFREG and so on.
  uint32_t type() const { return type_; }
  bool is_directory() const { return type_ == S_IFDIR; }
  bool is_regular() const { return type_ == S_IFREG; }

  // The file system that the inode is in; links and renames stay within one. Null if synthetic.
  const void* volume() const { return volume_; }

  // Costs at most one Stat.
  FileId id();

  virtual long Stat(Status& status) = 0;

  // `entry` is the name that led here. By default a directory is read with List, a regular file
  // with Read and Write, and all else is ENXIO.
  virtual long Open(Entry& entry, int flags, Ref<File>& file);

  virtual long SetMode(uint32_t permissions);
  // The nanoseconds may be UTIME_NOW or UTIME_OMIT.
  virtual long SetTimes(Timespec accessed, Timespec modified);
  virtual long GetSpace(Space& space);
  virtual bool IsReadOnly() const;
  // Whether processes outside this kernel can change the file.
  virtual bool IsShared() const;
  // Whether the file is on a disk of the simulator, which tells apart what other disks need not.
  virtual bool IsSimulated() const;
  // Whether the host permits R_OK and W_OK. The kernel itself enforces no modes.
  virtual long CheckPermission(int wanted);
  // Returns 0, unless the inode has vanished without a call to Remove, as those of a process in
  // /proc do. Lookups in it then fail with the result.
  virtual long Revalidate();

  // Symbolic links.

  virtual long ReadLink(String& target);
  // For a link such as /proc/self/fd/1: where it leads, whatever ReadLink says.
  virtual Ref<Entry> LinkedEntry();

  // Regular files. These call no hooks (hooks.h) and check no limits.

  // Reads less than asked only at the end of the file. Returns the count.
  virtual long Read(Bytes to, int64_t offset, MayUnlock may_unlock);
  virtual long Write(ConstBytes from, int64_t offset, MayUnlock may_unlock);
  // For a shared file: writes at its end, atomically also for those other processes.
  virtual long Append(ConstBytes from);
  virtual int64_t Size();
  virtual long Resize(int64_t size);
  // Releases the kernel lock. Also for directories. Only a simulated disk stops at the range.
  virtual long Sync(bool data_only, FileRange range);
  // Encloses the writes, to any files, that stand for stores to shared mappings. Simulated disks
  // apply them together, and never fail them.
  virtual void MarkStores(bool begins);
  // The host's handle for reading, or -1.
  virtual int32_t HostHandle() const { return -1; }
  // The F_SEAL_ bits, or null if the file cannot have seals.
  virtual int* seals();

  // Directories.

  // `intent` is kNoOpen or the flags that the child is about to be opened with, which saves a call
  // to the host. With O_CREAT the directory may, but need not, create a file with mode 0644.
  virtual long Lookup(std::string_view name, int intent, Ref<Inode>& child);
  // Without `.` and `..`.
  virtual long List(Vector<DirectoryEntry>& entries);
  // A directory that may be large sets `listing`, which then takes the place of List.
  virtual long StartListing(Ref<Listing>& listing);
  // The child's st_ino.
  virtual long NumberOf(std::string_view name, uint64_t& number);
  // `mode` has the type of a regular file, directory, FIFO or socket. An empty name creates a
  // regular file without a name.
  virtual long Create(std::string_view name, uint32_t mode, Ref<Inode>& child);
  // `depth` is the number of components in this directory's absolute path.
  virtual long Symlink(std::string_view name, std::string_view target, int depth);
  // `source` and `to` are in the same volume.
  virtual long Link(std::string_view name, Entry& source);
  virtual long Rename(std::string_view name, Inode& to, std::string_view new_name, bool exchange);
  virtual long Remove(std::string_view name, bool directory);
  // Whether only this kernel changes the directory, so that its name may be cached.
  virtual bool IsCacheable() const;

 protected:
  explicit Inode(uint32_t type, const void* volume = nullptr) : type_(type), volume_(volume) {}

  void set_type(uint32_t type) { type_ = type; }

 private:
  uint32_t type_;
  const void* volume_;
  FileId id_;
};

}  // namespace kernel

#endif  // BACKTAB_KERNEL_FS_INODE_H_
