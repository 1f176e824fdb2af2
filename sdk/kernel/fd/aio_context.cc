#include "fd/aio_context.h"

#include "ipc/eventfd.h"
#include "mm/pages.h"
#include "process/exit.h"
#include "process/process.h"

namespace kernel {
namespace {

// Each has a reference for being in the list.
constinit List<AioContext> aio_contexts;

// What the contexts leave of Linux's default for fs.aio-max-nr.
constinit uint32_t free_aio_events = 65536;

constinit ExitHook aio_exit_hook{AioContext::DestroyAll};

}  // namespace

AioContext::AioContext(UserAddress id, uint32_t size)
    : process_(CurrentProcess()), id_(id), size_(size) {}

AioContext::~AioContext() {
  while (const AioRequest* const request = completed_.PopFront()) delete request;
}

long AioContext::Create(uint32_t size, User<UserAddress> id) {
  if (size > free_aio_events) return -EAGAIN;
  const UserAddress page = ReservePages(kPageSize);
  if (page == 0) return -ENOMEM;
  CommitPages(page, kPageSize, Contents::kZeros);
  if (id.Write(page) < 0) {
    ReleasePages(page, kPageSize);
    return -EFAULT;
  }
  free_aio_events -= size;
  auto* const context = new AioContext(page, size);
  context->Retain();
  aio_contexts.PushBack(*context);
  AddExitHook(aio_exit_hook);
  return 0;
}

Ref<AioContext> AioContext::Find(UserAddress id) {
  for (AioContext& context : aio_contexts) {
    if (context.id_ == id && &context.process_ == &CurrentProcess()) return &context;
  }
  return nullptr;
}

void AioContext::DestroyAll() {
  // Closing a request's file may block, and other processes change the list meanwhile.
  List<AioContext> own;
  for (AioContext& context : aio_contexts) {
    if (&context.process_ == &CurrentProcess()) own.PushBack(context);
  }
  while (AioContext* const context = own.front()) context->Destroy();
}

void AioContext::Destroy() {
  Unlink();
  free_aio_events += size_;
  ReleasePages(id_, kPageSize);
  while (AioRequest* const request = waiting_.front()) Complete(*request, 0);
  readers_.Notify();
  Release();
}

// Linux doubles the size and rounds it up to pages, and programs come to rely on the excess.
bool AioContext::is_full() const {
  return requests_ + 2 >= WholePages((2 * size_ + 3) * sizeof(io_event)) / sizeof(io_event);
}

void AioContext::Add(AioRequest& request) {
  ++requests_;
  waiting_.PushBack(request);
}

void AioContext::Complete(AioRequest& request, long result) {
  if (!request.linked()) ++requests_;
  request.StopWaiting();
  request.event.res = result;
  completed_.PushBack(request);
  if (request.counter) IncrementEventFd(*request.counter);
  readers_.Notify();
}

bool AioContext::Cancel(UserAddress control_block) {
  for (AioRequest& request : waiting_) {
    if (request.event.obj != control_block) continue;
    Complete(request, 0);
    return true;
  }
  return false;
}

long AioContext::ReadEvents(User<io_event> events, long least, long most, Nanoseconds deadline) {
  long count = 0;
  for (long error = 0;; error = readers_.Wait(kAllEvents, deadline, "events in io_getevents")) {
    for (; count < most && !completed_.empty(); ++count) {
      if ((events + count).Write(completed_.front()->event) < 0) return count > 0 ? count : -EFAULT;
      --requests_;
      delete completed_.PopFront();
    }
    if (is_destroyed()) error = -EINVAL;
    if (count >= least || error == -ETIMEDOUT) return count;
    if (error < 0) return count > 0 ? count : error;
  }
}

}  // namespace kernel
