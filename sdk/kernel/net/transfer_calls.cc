// The system calls that send and receive.

#include <algorithm>

#include "host/clock.h"
#include "net/socket.h"
#include "system_call.h"

namespace kernel {
namespace {

// Linux's UIO_MAXIOV and net.core.optmem_max.
constexpr size_t kMostSegments = 1024;
constexpr size_t kLargestControl = 131'072;

// Linux's struct user_msghdr and struct mmsghdr.
struct MessageHeader {
  UserAddress name;
  int name_size;
  User<IoVector::Segment> segments;
  size_t segment_count;
  UserAddress control;
  size_t control_size;
  int flags;
};

struct BatchEntry {
  MessageHeader header;
  unsigned size;
};

long ImportHeader(User<MessageHeader> from, MessageHeader& header, IoVector& vector,
                  WindowUse use) {
  RETURN_IF_ERROR(from.Read(header));
  if (header.name != 0 && header.name_size < 0) return -EINVAL;
  if (header.segment_count > kMostSegments) return -EMSGSIZE;
  return vector.Import(header.segments, header.segment_count, use);
}

long SendMessage(Socket& socket, User<MessageHeader> from, int flags, bool* partial = nullptr) {
  MessageHeader header;
  IoVector vector;
  RETURN_IF_ERROR(ImportHeader(from, header, vector, WindowUse::kRead));
  OutgoingMessage message;
  message.flags = flags;
  SocketAddress destination;
  if (header.name != 0 && header.name_size > 0) {
    const int size = std::min<int>(header.name_size, sizeof(sockaddr_storage));
    RETURN_IF_ERROR(destination.CopyFromUser(header.name, size));
    message.destination = &destination;
  }
  Buffer control;
  if (header.control_size > 0) {
    if (header.control_size <= kLargestControl) control = Buffer(header.control_size);
    if (!control) return -ENOBUFS;
    RETURN_IF_ERROR(CopyIn(control.data(), header.control, control.size()));
    message.control = control.bytes();
  }
  const long result = socket.Send(vector, message);
  if (partial != nullptr) *partial = vector.remaining() > 0;
  return result;
}

long ReceiveMessage(Socket& socket, User<MessageHeader> at, int flags) {
  MessageHeader header;
  IoVector vector;
  RETURN_IF_ERROR(ImportHeader(at, header, vector, WindowUse::kFill));
  SocketAddress source;
  IncomingMessage message{.flags = flags,
                          .result_flags = flags & MSG_CMSG_CLOEXEC,
                          .source = header.name != 0 ? &source : nullptr,
                          .control = header.control,
                          .control_room = header.control != 0 ? header.control_size : 0};
  if (!IsUserRange(message.control, message.control_room)) return -EFAULT;
  const long result = socket.Receive(vector, message);
  RETURN_IF_ERROR(result);
  if (header.name != 0) {
    const size_t size = std::min(source.size(), static_cast<size_t>(header.name_size));
    RETURN_IF_ERROR(CopyOut(header.name, source.data(), size));
    header.name_size = static_cast<int>(source.size());
  }
  header.control_size = message.control - header.control;
  header.flags = message.result_flags;
  RETURN_IF_ERROR(at.Write(header));
  return result;
}

// Stores the result of one message of a batch, or passes its error on.
long StoreSize(User<BatchEntry> entry, long result) {
  RETURN_IF_ERROR(result);
  return User<unsigned>(entry.address() + sizeof(MessageHeader))
      .Write(static_cast<unsigned>(result));
}

}  // namespace

SYSTEM_CALL(sendto, (int descriptor, UserAddress buffer, size_t size, int flags,
                     UserAddress address, int address_size)) {
  Ref<Socket> socket;
  IoVector vector;
  SocketAddress destination;
  RETURN_IF_ERROR(GetSocket(descriptor, socket));
  RETURN_IF_ERROR(vector.Import(buffer, size));
  if (address != 0) RETURN_IF_ERROR(destination.CopyFromUser(address, address_size));
  return socket->Send(vector, {flags, address != 0 ? &destination : nullptr, {}});
}

SYSTEM_CALL(recvfrom, (int descriptor, UserAddress buffer, size_t size, int flags,
                       UserAddress address, User<int> address_size)) {
  Ref<Socket> socket;
  IoVector vector;
  SocketAddress source;
  RETURN_IF_ERROR(GetSocket(descriptor, socket));
  RETURN_IF_ERROR(vector.Import(buffer, size, WindowUse::kFill));
  IncomingMessage message{.flags = flags, .source = address != 0 ? &source : nullptr};
  const long result = socket->Receive(vector, message);
  if (result >= 0 && address != 0) RETURN_IF_ERROR(source.CopyToUser(address, address_size));
  return result;
}

SYSTEM_CALL(sendmsg, (int descriptor, User<MessageHeader> header, int flags)) {
  Ref<Socket> socket;
  RETURN_IF_ERROR(GetSocket(descriptor, socket));
  return SendMessage(*socket, header, flags);
}

SYSTEM_CALL(recvmsg, (int descriptor, User<MessageHeader> header, int flags)) {
  Ref<Socket> socket;
  RETURN_IF_ERROR(GetSocket(descriptor, socket));
  return ReceiveMessage(*socket, header, flags);
}

SYSTEM_CALL(sendmmsg, (int descriptor, User<BatchEntry> entries, unsigned count, int flags)) {
  Ref<Socket> socket;
  RETURN_IF_ERROR(GetSocket(descriptor, socket));
  size_t done = 0;
  for (bool partial = false; done < std::min<size_t>(count, kMostSegments) && !partial; ++done) {
    const User<BatchEntry> entry = entries + done;
    const long result = StoreSize(
        entry, SendMessage(*socket, User<MessageHeader>(entry.address()), flags, &partial));
    if (result < 0) return done > 0 ? static_cast<long>(done) : result;
  }
  return static_cast<long>(done);
}

SYSTEM_CALL(recvmmsg_time64, (int descriptor, User<BatchEntry> entries, unsigned count, int flags,
                              User<Timespec> timeout)) {
  Nanoseconds deadline = kNever;
  if (timeout) {
    const Nanoseconds duration = ReadTime(timeout);
    RETURN_IF_ERROR(duration);
    deadline = AddTimes(host::Now(), duration);
  }
  Ref<Socket> socket;
  RETURN_IF_ERROR(GetSocket(descriptor, socket));
  size_t done = 0;
  while (done < count) {
    const User<BatchEntry> entry = entries + done;
    const long result =
        StoreSize(entry, ReceiveMessage(*socket, User<MessageHeader>(entry.address()), flags));
    if (result < 0) {
      if (done == 0) return result;
      if (result != -EAGAIN && result != -EINTR && result != kRestart) socket->KeepError(result);
      break;
    }
    ++done;
    if ((flags & MSG_WAITFORONE) != 0) flags |= MSG_DONTWAIT;
    // As on Linux, the timeout is checked only after each message.
    if (timeout) {
      const Nanoseconds left = std::max<Nanoseconds>(deadline - host::Now(), 0);
      RETURN_IF_ERROR(timeout.Write(ToTimespec(left)));
      if (left == 0) break;
    }
  }
  return static_cast<long>(done);
}

}  // namespace kernel
