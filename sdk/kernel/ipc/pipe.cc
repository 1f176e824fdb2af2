#include "ipc/pipe.h"

#include <signal.h>
#include <sys/inotify.h>
#include <sys/ioctl.h>

#include <algorithm>
#include <bit>
#include <cstring>
#include <new>
#include <utility>

#include "fs/hooks.h"
#include "signal/send.h"
#include "system_call.h"

namespace kernel {
namespace {

// Linux's default for /proc/sys/fs/pipe-max-size.
constexpr uint32_t kLargestCapacity = 1 << 20;

}  // namespace

Pipe::Pipe(const Status& status) : status_(status) {}

Pipe::~Pipe() = default;

long Pipe::Open(int flags, Ref<File>& file) {
  const int access = flags & 3;
  const bool nonblocking = (flags & O_NONBLOCK) != 0;
  if (access == 3) return -EINVAL;
  if (access == O_WRONLY && nonblocking && readers_ == 0) return -ENXIO;
  const Ref<PipeEnd> end = AddEnd(flags);
  if (!nonblocking && (readers_ == 0 || writers_ == 0)) {
    // The other end counts even if it is closed again before this thread runs.
    const uint32_t& opens = access == O_RDONLY ? writer_opens_ : reader_opens_;
    for (const uint32_t before = opens; opens == before;) {
      const long result = openers_.Wait(kAllEvents, kNever, "the other end of a FIFO");
      if (result < 0 && opens == before) return result;
    }
  }
  file = end;
  return 0;
}

Ref<PipeEnd> Pipe::AddEnd(int flags) { return MakeRef<PipeEnd>(*this, flags); }

Pipe::Page* Pipe::PushPage() {
  void* const block =
      spare_ != nullptr ? std::exchange(spare_, nullptr) : TryAllocate(sizeof(Page));
  if (block == nullptr) return nullptr;
  auto* const page = new (block) Page;
  pages_.PushBack(*page);
  ++page_count_;
  return page;
}

void Pipe::PopPage() {
  --page_count_;
  Free(std::exchange(spare_, pages_.PopFront()));
}

void Pipe::Clear() {
  while (page_count_ > 0) PopPage();
  Free(std::exchange(spare_, nullptr));
  capacity_ = kDefaultCapacity;
}

void Pipe::Notify(Events events) {
  for (PipeEnd& end : ends_) {
    const Events possible = (end.readable() ? kReadable | POLLHUP : 0) |  //
                            (end.writable() ? kWritable | POLLERR : 0);
    if ((events & possible) != 0) end.waiters().Notify(events & possible);
  }
}

PipeEnd::PipeEnd(Pipe& pipe, int flags)
    : File(Kind::kPipe, flags),
      pipe_(&pipe),
      earlier_writer_opens_(pipe.writer_opens_ - static_cast<uint32_t>(pipe.writers_)) {
  pipe.ends_.PushBack(*this);
  if (readable()) ++pipe.readers_, ++pipe.reader_opens_;
  if (writable()) ++pipe.writers_, ++pipe.writer_opens_;
  pipe.openers_.Notify();
}

PipeEnd::~PipeEnd() {
  Unlink();
  if (readable() && --pipe_->readers_ == 0) pipe_->Notify(kWritable | POLLERR);
  if (writable() && --pipe_->writers_ == 0) pipe_->Notify(kReadable | POLLHUP);
  if (pipe_->readers_ == 0 && pipe_->writers_ == 0) pipe_->Clear();
}

// Unlike a FIFO, a pipe does not wait for its other end, and hangs up whenever it has no writer.
long PipeEnd::OpenAgain(int flags, Ref<File>& file) {
  if (fifo_) {
    file = fifo_;
    return 0;
  }
  if ((flags & 3) == 3) return -EINVAL;
  const Ref<PipeEnd> end = pipe_->AddEnd(flags);
  end->earlier_writer_opens_ = 0;
  file = end;
  return 0;
}

long PipeEnd::ReportTransfer(long result, uint32_t event) {
  if (result > 0 && fifo_) ReportChange(fifo_->entry(), event);
  return result;
}

long PipeEnd::Read(IoVector& vector) {
  return ReportTransfer(Take(vector, nonblocking()), IN_ACCESS);
}

long PipeEnd::Write(IoVector& vector) {
  return ReportTransfer(Put(vector, nonblocking()), IN_MODIFY);
}

long PipeEnd::Wait(WaitLine::Place* place, Events events, const char* purpose) {
  return place != nullptr ? place->Wait(events == kReadable ? reading_ : writing_, kNever, purpose)
                          : waiters().Wait(events, kNever, purpose);
}

long PipeEnd::AwaitData(bool nonblocking, WaitLine::Place* place) {
  while (pipe_->page_count_ == 0 && pipe_->writers_ > 0) {
    if (nonblocking) return -EAGAIN;
    RETURN_IF_ERROR(Wait(place, kReadable, "data in a pipe"));
  }
  return 0;
}

long PipeEnd::AwaitRoom(bool nonblocking, WaitLine::Place* place) {
  while (pipe_->readers_ > 0) {
    if (!pipe_->full()) return 0;
    if (nonblocking) return -EAGAIN;
    RETURN_IF_ERROR(Wait(place, kWritable, "room in a pipe"));
  }
  RaiseSignal(SIGPIPE);
  return -EPIPE;
}

long PipeEnd::Take(IoVector& vector, bool nonblocking) {
  if (vector.remaining() == 0) return 0;
  WaitLine::Place place;
  RETURN_IF_ERROR(AwaitData(nonblocking, &place));
  const bool was_full = pipe_->full();
  while (vector.remaining() > 0 && pipe_->page_count_ > 0) {
    Pipe::Page& page = *pipe_->pages_.front();
    page.begin += vector.CopyOut({page.bytes + page.begin, page.end - page.begin});
    const bool is_packet = page.is_packet;
    if (is_packet || page.begin == page.end) pipe_->PopPage();
    if (is_packet) break;
  }
  if (was_full && !pipe_->full()) pipe_->Notify(kWritable);
  return static_cast<long>(vector.done());
}

long PipeEnd::Put(IoVector& vector, bool nonblocking) {
  // What does not fill whole pages joins the last page if it fits there.
  const size_t odd = vector.remaining() % Pipe::kPageBytes;
  Pipe::Page* const last = pipe_->pages_.back();
  if (odd > 0 && pipe_->readers_ > 0 && last != nullptr && !last->is_packet &&
      last->end + odd <= Pipe::kPageBytes) {
    last->end += vector.CopyIn({last->bytes + last->end, odd});
    pipe_->Notify(kReadable);
  }
  WaitLine::Place place;
  while (vector.remaining() > 0) {
    if (const long result = AwaitRoom(nonblocking, &place); result < 0)
      return vector.DoneOr(result);
    Pipe::Page* const page = pipe_->PushPage();
    if (page == nullptr) return vector.DoneOr(-ENOMEM);
    page->is_packet = (flags() & O_DIRECT) != 0;
    page->end = vector.CopyIn(page->bytes);
    place.EndTurn();
    pipe_->Notify(kReadable);
  }
  return static_cast<long>(vector.done());
}

long PipeEnd::Peek(IoVector& vector, bool nonblocking) {
  RETURN_IF_ERROR(AwaitData(nonblocking));
  for (const Pipe::Page& page : pipe_->pages_) {
    vector.CopyOut({page.bytes + page.begin, page.end - page.begin});
  }
  return vector.DoneOr(0);
}

long PipeEnd::Room(bool nonblocking) {
  RETURN_IF_ERROR(AwaitRoom(nonblocking));
  return static_cast<long>((pipe_->capacity_ - pipe_->page_count_) * Pipe::kPageBytes);
}

long PipeEnd::Duplicate(PipeEnd& to, size_t size, bool nonblocking) {
  // Another thread may take the data while this one waits for room.
  do {
    RETURN_IF_ERROR(AwaitData(nonblocking));
    RETURN_IF_ERROR(to.AwaitRoom(nonblocking));
  } while (pipe_->page_count_ == 0 && pipe_->writers_ > 0);
  size_t done = 0;
  for (const Pipe::Page& page : pipe_->pages_) {
    if (done == size || to.pipe_->full()) break;
    Pipe::Page* const copy = to.pipe_->PushPage();
    if (copy == nullptr) return done > 0 ? static_cast<long>(done) : -ENOMEM;
    copy->is_packet = page.is_packet;
    copy->end = std::min(size - done, page.end - page.begin);
    std::memcpy(copy->bytes, page.bytes + page.begin, copy->end);
    done += copy->end;
    to.pipe_->Notify(kReadable);
  }
  return static_cast<long>(done);
}

long PipeEnd::Stat(Status& status) {
  if (fifo_) return fifo_->Stat(status);
  status = pipe_->status_;
  return 0;
}

long PipeEnd::Ioctl(uint32_t request, UserAddress argument) {
  if (request != FIONREAD) return -ENOTTY;
  size_t bytes = 0;
  for (const Pipe::Page& page : pipe_->pages_) bytes += page.end - page.begin;
  return User<int>(argument).Write(static_cast<int>(bytes));
}

long PipeEnd::Control(int command, UserAddress argument) {
  if (command != F_GETPIPE_SZ && command != F_SETPIPE_SZ) return File::Control(command, argument);
  if (command == F_SETPIPE_SZ) RETURN_IF_ERROR(SetCapacity(static_cast<uint32_t>(argument)));
  return static_cast<long>(pipe_->capacity_ * Pipe::kPageBytes);
}

long PipeEnd::SetCapacity(uint32_t bytes) {
  if (bytes > 1U << 31) return -EINVAL;
  if (bytes > kLargestCapacity) return -EPERM;
  const size_t pages = std::bit_ceil((bytes + Pipe::kPageBytes - 1) / Pipe::kPageBytes);
  if (pages < pipe_->page_count_) return -EBUSY;
  pipe_->capacity_ = pages;
  pipe_->Notify(kWritable);
  return 0;
}

Events PipeEnd::Readiness(Events /*interest*/) {
  Events events = 0;
  if (readable()) {
    if (pipe_->page_count_ > 0) events |= kReadable;
    if (pipe_->writers_ == 0 && pipe_->writer_opens_ != earlier_writer_opens_) events |= POLLHUP;
  }
  if (writable()) {
    if (!pipe_->full()) events |= kWritable;
    if (pipe_->readers_ == 0) events |= POLLERR;
  }
  return events;
}

}  // namespace kernel
