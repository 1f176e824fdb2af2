// Pipes and FIFOs. As in Linux, a pipe is a queue of partly filled pages and its capacity counts
// pages, which decides when it is writable and makes writes of up to PIPE_BUF bytes atomic.

#ifndef BACKTAB_KERNEL_IPC_PIPE_H_
#define BACKTAB_KERNEL_IPC_PIPE_H_

#include "base/containers.h"
#include "base/list.h"
#include "base/ref.h"
#include "fd/file.h"
#include "fs/path_file.h"

namespace kernel {

class PipeEnd;

class Pipe : public RefCounted {
 public:
  // `status` is what fstat reports for its ends. A FIFO's inode keeps one Pipe for all its life;
  // the data is discarded whenever the last end is closed.
  explicit Pipe(const Status& status);
  ~Pipe() override;

  // Opens an end as open(2) opens a FIFO, with the access mode and status flags in `flags`. It may
  // block until the other end is opened. Returns 0, -ENXIO, -EINVAL or kRestart.
  long Open(int flags, Ref<File>& file);

  // Opens an end without waiting for the other one.
  Ref<PipeEnd> AddEnd(int flags);

 private:
  friend class PipeEnd;

  static constexpr size_t kPageBytes = 4096;
  static constexpr size_t kDefaultCapacity = 16;

  struct Page : ListNode<> {
    size_t begin = 0;
    size_t end = 0;
    // Written in packet mode: one read takes it, whole or not.
    bool is_packet = false;
    uint8_t bytes[kPageBytes];
  };

  bool full() const { return page_count_ >= capacity_; }

  // Appends an empty page; null when there is no memory.
  Page* PushPage();
  void PopPage();
  void Clear();
  void Notify(Events events);

  Status status_;
  List<Page> pages_;
  size_t page_count_ = 0;
  size_t capacity_ = kDefaultCapacity;
  // Saves an allocation for each write to an empty pipe.
  Page* spare_ = nullptr;

  List<PipeEnd> ends_;
  int readers_ = 0;
  int writers_ = 0;
  // How many readers and writers there have ever been, and the calls of Open that wait for more.
  uint32_t reader_opens_ = 0;
  uint32_t writer_opens_ = 0;
  WaitQueue openers_;
};

class PipeEnd : public File, public ListNode<> {
 public:
  PipeEnd(Pipe& pipe, int flags);
  ~PipeEnd() override;

  Pipe& pipe() const { return *pipe_; }

  // For the end of a FIFO: the same open file as the file system sees it.
  void set_fifo(PathFile& fifo) { fifo_ = &fifo; }

  long Read(IoVector& vector) override;
  long Write(IoVector& vector) override;
  long Stat(Status& status) override;
  long Ioctl(uint32_t request, UserAddress argument) override;
  long Control(int command, UserAddress argument) override;
  Events Readiness(Events interest) override;
  long OpenAgain(int flags, Ref<File>& file) override;

  // Read and Write for calls that have their own flag for blocking.
  long Take(IoVector& vector, bool nonblocking);
  long Put(IoVector& vector, bool nonblocking);

  // Copies up to `size` bytes to another pipe without consuming them, as tee(2) does.
  long Duplicate(PipeEnd& to, size_t size, bool nonblocking);

  // For splice. Peek is Take without consuming. Room returns how many bytes Put takes without
  // blocking, once that is more than none.
  long Peek(IoVector& vector, bool nonblocking);
  long Room(bool nonblocking);

 private:
  // Return 0 when a read or a write can proceed, or the result of that call. Calls that may leave
  // the data or the room to others have no place in line.
  long AwaitData(bool nonblocking, WaitLine::Place* place = nullptr);
  long AwaitRoom(bool nonblocking, WaitLine::Place* place = nullptr);
  long Wait(WaitLine::Place* place, Events events, const char* purpose);

  long SetCapacity(uint32_t bytes);

  // Tells inotify of a transfer through a FIFO. Returns `result`.
  long ReportTransfer(long result, uint32_t event);

  Ref<Pipe> pipe_;
  Ref<PathFile> fifo_;
  WaitLine reading_ = LineFor(kReadable);
  WaitLine writing_ = LineFor(kWritable);
  // A FIFO that is opened before any writer reports no hang-up until one has come and gone.
  uint32_t earlier_writer_opens_;
};

}  // namespace kernel

#endif  // BACKTAB_KERNEL_IPC_PIPE_H_
