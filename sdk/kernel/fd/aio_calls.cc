// Linux's native AIO. Reads, writes and syncs finish within io_submit, as reads and writes do on
// Linux without O_DIRECT. Only polls stay in flight.

#include <climits>

#include "fd/aio_context.h"
#include "fd/table.h"
#include "fd/transfer_flags.h"
#include "host/clock.h"
#include "process/process.h"
#include "signal/send.h"
#include "system_call.h"
#include "wait/timer.h"

namespace kernel {
namespace {

// A notification may be spurious, and its callback must not call into the file. A timer that is
// already due therefore checks the file.
class PollRequest final : public AioRequest, Waiter, Timer {
 public:
  PollRequest(AioContext& context, File& file, Events events)
      : Waiter(OnEvent, events | POLLERR | POLLHUP),
        Timer([](Timer& timer) { static_cast<PollRequest&>(timer).Check(); }, Urgency::kPrompt),
        context_(context),
        file_(&file) {
    context.Add(*this);
    file.waiters().Add(*this);
  }

  void Check() {
    const ActingAs owner(context_.process());
    const Events ready = file_->Readiness(interest) & interest;
    if (ready != 0) context_.Complete(*this, static_cast<long>(ready));
  }

  void StopWaiting() override {
    Waiter::Unlink();
    Stop();
  }

 private:
  static bool OnEvent(Waiter& waiter, Events /*events*/) {
    static_cast<PollRequest&>(waiter).Start(0);
    return false;
  }

  AioContext& context_;
  const Ref<File> file_;
};

// This and the next return the error of io_submit, and store the result of the event.
long SubmitTransfer(const iocb& block, File& file, bool writes, long& result) {
  const TransferFlags flags(block.aio_rw_flags);
  RETURN_IF_ERROR(flags.Check());
  if (!(writes ? file.writable() : file.readable())) return -EBADF;
  IoVector vector;
  const WindowUse use = writes ? WindowUse::kRead : WindowUse::kFill;
  const auto address = static_cast<UserAddress>(block.aio_buf);
  const auto size = static_cast<size_t>(block.aio_nbytes);
  if (block.aio_lio_opcode >= IOCB_CMD_PREADV) {
    RETURN_IF_ERROR(vector.Import(User<IoVector::Segment>(address), size, use));
  } else if (result = vector.Import(address, size, use); result < 0) {
    return 0;
  }
  const int64_t offset = block.aio_offset;
  if (offset < 0 || offset > INT64_MAX - static_cast<int64_t>(vector.remaining())) return -EINVAL;
  vector.set_appends(flags.appends());
  result = writes ? file.WriteAt(vector, offset) : file.ReadAt(vector, offset);
  if (result == -ESPIPE && (offset == 0 || file.kind() != File::Kind::kSocket)) {
    result = NeverRestart(writes ? file.Write(vector) : file.Read(vector));
  }
  if (writes && result > 0) result = flags.FinishWrite(file, result);
  return result == -EISDIR ? -EINVAL : 0;
}

long SubmitOperation(const iocb& block, File& file, long& result) {
  switch (block.aio_lio_opcode) {
    case IOCB_CMD_PREAD:
    case IOCB_CMD_PREADV:
      return SubmitTransfer(block, file, false, result);
    case IOCB_CMD_PWRITE:
    case IOCB_CMD_PWRITEV:
      return SubmitTransfer(block, file, true, result);
    case IOCB_CMD_FSYNC:
    case IOCB_CMD_FDSYNC:
      if ((block.aio_buf | block.aio_nbytes | block.aio_offset | block.aio_rw_flags) != 0) break;
      result = file.Sync(block.aio_lio_opcode == IOCB_CMD_FDSYNC);
      return result == -EINVAL ? result : 0;
    default:
      break;
  }
  return -EINVAL;
}

long SubmitRequest(AioContext& context, User<User<iocb>> slot) {
  User<iocb> address;
  iocb block{};
  RETURN_IF_ERROR(slot.Read(address));
  RETURN_IF_ERROR(address.Read(block));
  if (context.is_destroyed() || block.aio_reserved2 != 0 || block.aio_nbytes > LONG_MAX ||
      block.aio_buf != static_cast<UserAddress>(block.aio_buf)) {
    return -EINVAL;
  }
  if (context.is_full()) return -EAGAIN;
  const Ref<File> file = GetFile(static_cast<int>(block.aio_fildes));
  if (!file) return -EBADF;
  Ref<File> counter;
  if ((block.aio_flags & IOCB_FLAG_RESFD) != 0) {
    counter = GetFile(static_cast<int>(block.aio_resfd));
    if (!counter) return -EBADF;
    if (counter->kind() != File::Kind::kEventFd) return -EINVAL;
  }
  const auto label = [&](auto* request) {
    request->event = {block.aio_data, address.address(), 0, 0};
    request->counter = counter;
    return request;
  };
  if (block.aio_lio_opcode == IOCB_CMD_POLL) {
    if ((block.aio_buf >> 16 | block.aio_nbytes | block.aio_offset | block.aio_rw_flags) != 0) {
      return -EINVAL;
    }
    label(new PollRequest(context, *file, static_cast<Events>(block.aio_buf)))->Check();
  } else {
    long result = 0;
    RETURN_IF_ERROR(SubmitOperation(block, *file, result));
    context.Complete(*label(new AioRequest), result);
  }
  return 0;
}

// Linux's __aio_sigset.
struct AioSignalMask {
  User<uint64_t> mask;
  size_t size = 0;
};

}  // namespace

SYSTEM_CALL(io_setup, (uint32_t size, User<UserAddress> id)) {
  constexpr uint32_t kLargestValidSize = 1 << 22;
  UserAddress earlier = 0;
  RETURN_IF_ERROR(id.Read(earlier));
  if (earlier != 0 || size == 0 || size > kLargestValidSize) return -EINVAL;
  return AioContext::Create(size, id);
}

SYSTEM_CALL(io_destroy, (UserAddress id)) {
  const Ref<AioContext> context = AioContext::Find(id);
  if (!context) return -EINVAL;
  context->Destroy();
  return 0;
}

SYSTEM_CALL(io_submit, (UserAddress id, long count, User<User<iocb>> blocks)) {
  const Ref<AioContext> context = AioContext::Find(id);
  if (!context || count < 0) return -EINVAL;
  for (long index = 0; index < count; ++index) {
    const long error = SubmitRequest(*context, blocks + index);
    if (error < 0) return index > 0 ? index : error;
  }
  return count;
}

// The event of a canceled request is read like any other.
SYSTEM_CALL(io_cancel, (UserAddress id, UserAddress block)) {
  if (!IsUserRange(block, sizeof(iocb))) return -EFAULT;
  const Ref<AioContext> context = AioContext::Find(id);
  return context && context->Cancel(block) ? -EINPROGRESS : -EINVAL;
}

SYSTEM_CALL(io_pgetevents_time64, (UserAddress id, long least, long most, User<io_event> events,
                                   User<Timespec> timeout, User<AioSignalMask> signals)) {
  Nanoseconds deadline = kNever;
  if (timeout) {
    // Linux accepts any time here, and programs pass more than a second of nanoseconds.
    Timespec time{};
    RETURN_IF_ERROR(timeout.Read(time));
    const Nanoseconds whole = ToNanoseconds({time.seconds, 0});
    const Nanoseconds part = std::max(static_cast<int32_t>(time.nanoseconds), 0);
    deadline = whole < 0 ? 0 : AddTimes(host::Now() + part, whole);
  }
  AioSignalMask wanted;
  if (signals) RETURN_IF_ERROR(signals.Read(wanted));
  RETURN_IF_ERROR(SetMaskForCall(wanted.mask, wanted.size));
  const Ref<AioContext> context = AioContext::Find(id);
  if (!context || least < 0 || least > most) return -EINVAL;
  CatchUp();
  const long count = context->ReadEvents(events, least, most, deadline);
  if (count != 0) return NeverRestart(count);
  // The caller may be spinning until another thread has submitted something.
  Yield();
  return current_task->interrupted ? -EINTR : 0;
}

}  // namespace kernel
