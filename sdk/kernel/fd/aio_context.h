// A context of Linux's native AIO. It belongs to one process, and owns each request from its
// submission until its event is read.
//
// On Linux, a context's id is the address of a ring of events, which libaio and others read
// directly if it has a magic number. Here it is the address of a page of zeros, so they make the
// system call.

#ifndef BACKTAB_KERNEL_FD_AIO_CONTEXT_H_
#define BACKTAB_KERNEL_FD_AIO_CONTEXT_H_

#include <linux/aio_abi.h>

#include "fd/file.h"

namespace kernel {

struct Process;

struct AioRequest : ListNode<AioRequest>, Allocated {
  virtual ~AioRequest() = default;

  // Called when it completes or is canceled.
  virtual void StopWaiting() {}

  io_event event{};
  // The eventfd that counts its completion, if any.
  Ref<File> counter;
};

class AioContext final : public RefCounted, public ListNode<> {
 public:
  // For the calling process. Returns 0, -EAGAIN, -ENOMEM or -EFAULT.
  static long Create(uint32_t size, User<UserAddress> id);

  // Null unless the calling process has such a context.
  static Ref<AioContext> Find(UserAddress id);

  // For the end of the calling process, and for exec.
  static void DestroyAll();

  // Cancels the waiting requests, and ends the waits for events.
  void Destroy();

  Process& process() const { return process_; }
  bool is_destroyed() const { return !linked(); }
  bool is_full() const;

  // Takes a request that waits, and can be canceled.
  void Add(AioRequest& request);

  // Takes the request if it has not been added. Never blocks.
  void Complete(AioRequest& request, long result);

  // Returns whether a request with this control block was waiting.
  bool Cancel(UserAddress control_block);

  // Returns the number of events, which is below `least` after the deadline or a signal.
  long ReadEvents(User<io_event> events, long least, long most, Nanoseconds deadline);

 private:
  AioContext(UserAddress id, uint32_t size);
  ~AioContext() override;

  Process& process_;
  const UserAddress id_;
  const uint32_t size_;
  uint32_t requests_ = 0;  // in both lists
  List<AioRequest, AioRequest> waiting_;
  List<AioRequest, AioRequest> completed_;
  WaitQueue readers_;
};

}  // namespace kernel

#endif  // BACKTAB_KERNEL_FD_AIO_CONTEXT_H_
