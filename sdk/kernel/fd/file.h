// An open file description: what a descriptor refers to, and what duplicates share. It is destroyed
// when its last descriptor is closed and no call uses it any more.

#ifndef BACKTAB_KERNEL_FD_FILE_H_
#define BACKTAB_KERNEL_FD_FILE_H_

#include <fcntl.h>
#include <poll.h>

#include <cstdint>

#include "base/ref.h"
#include "base/time.h"
#include "fd/io_vector.h"
#include "wait/wait_line.h"
#include "wait/wait_queue.h"

namespace kernel {

// Notify with these, since a waiter may ask for either of the two bits.
inline constexpr Events kReadable = POLLIN | POLLRDNORM;
inline constexpr Events kWritable = POLLOUT | POLLWRNORM;

// In the interest of File::Readiness: the waiter is edge-triggered. The same bit as EPOLLET.
inline constexpr Events kEdges = 1U << 31;

// What `stat` reports. The owner is always the program's user.
struct Status {
  uint32_t mode = 0;
  uint32_t links = 1;
  uint64_t device = 0;  // as by makedev, like `special_device`
  uint64_t special_device = 0;
  uint64_t inode = 0;
  uint64_t size = 0;
  uint64_t blocks = 0;  // of 512 bytes
  uint32_t block_size = 4096;
  Timespec accessed{};
  Timespec modified{};
  Timespec changed{};
};

class File : public RefCounted {
 public:
  // For downcasts, and for the names in /proc/self/fd.
  enum class Kind : uint8_t {
    kPath,  // opened through the file system: a regular file, a directory or a device
    kStream,
    kPipe,
    kSocket,
    kEpoll,
    kEventFd,
    kTimerFd,
    kSignalFd,
    kInotify,
    kMessageQueue,
  };

  Kind kind() const { return kind_; }

  // The access mode and the status flags, as F_GETFL reports them.
  int flags() const { return flags_; }
  void set_flags(int flags) { flags_ = flags; }
  bool nonblocking() const { return (flags_ & O_NONBLOCK) != 0; }
  bool readable() const { return Allows(O_RDONLY); }
  bool writable() const { return Allows(O_WRONLY); }

  // What F_SETOWN has set. See fd/owner.h.
  int owner() const { return owner_; }
  void set_owner(int owner) { owner_ = owner; }

  WaitQueue& waiters() { return waiters_; }

  // These block unless the file is non-blocking, and return vector.done() or a negative errno. The
  // caller has checked the access mode and the offset's sign. The defaults are EINVAL and ESPIPE.
  virtual long Read(IoVector& vector);
  virtual long Write(IoVector& vector);
  virtual long ReadAt(IoVector& vector, int64_t offset);
  virtual long WriteAt(IoVector& vector, int64_t offset);

  // Returns the new position or a negative errno; by default ESPIPE.
  virtual int64_t Seek(int64_t offset, int whence);

  // The default is that of an anonymous inode, such as an eventfd's.
  virtual long Stat(Status& status);

  // fsync and fdatasync; by default EINVAL.
  virtual long Sync(bool data_only);

  // The same for the bytes of a write, if the caller has held the kernel lock since it returned. By
  // default it does nothing.
  virtual long SyncLastWrite(bool data_only);

  // The requests of ioctl but FIONBIO, FIOASYNC, FIOCLEX and FIONCLEX; by default ENOTTY.
  virtual long Ioctl(uint32_t request, UserAddress argument);

  // The commands of fcntl that depend on the kind of file: locks, seals, a pipe's size. By default
  // EINVAL.
  virtual long Control(int command, UserAddress argument);

  // Whether epoll accepts the file. Regular files and directories are always ready, and say no.
  virtual bool CanPoll() const;

  // The events that hold now, without blocking; it may leave out those that are not in `interest`.
  // After this the file must notify waiters() when an event of `interest` that did not hold comes
  // to hold, or POLLERR or POLLHUP. With kEdges it must also notify when more arrives for an event
  // that held already. By default the file is always readable and writable.
  virtual Events Readiness(Events interest);

  // For a file that is not of Kind::kPath: opens its object anew, as through /proc/self/fd. By
  // default ENXIO. The result for O_PATH holds nothing open, and for a FIFO it is a PathFile.
  virtual long OpenAgain(int flags, Ref<File>& file);

  // Called whenever one of its descriptors is closed, which releases POSIX locks.
  virtual void DescriptorClosed();

  // What a call does when it cannot proceed: -EAGAIN if the file is non-blocking; otherwise it
  // waits until one of the events, an error or a hang-up is notified, with results as for Block.
  long WaitFor(Events events, const char* purpose, Nanoseconds deadline = kNever);

 protected:
  File(Kind kind, int flags) : flags_(flags), kind_(kind) {}

  // A line for the threads that wait for these events of the file, an error or a hang-up.
  WaitLine LineFor(Events events);

 private:
  bool Allows(int mode) const {
    const int access = flags_ & (O_PATH | 3);
    return access == mode || access == O_RDWR;
  }

  WaitQueue waiters_;
  int flags_;
  int owner_ = 0;
  Kind kind_;
};

}  // namespace kernel

#endif  // BACKTAB_KERNEL_FD_FILE_H_
