// What all sockets have in common. The system calls check descriptors and copy arguments, and each
// family implements the virtual functions, which return a negative errno on failure.

#ifndef BACKTAB_KERNEL_NET_SOCKET_H_
#define BACKTAB_KERNEL_NET_SOCKET_H_

#include <sys/socket.h>

#include <cstdint>

#include "base/containers.h"
#include "base/time.h"
#include "fd/file.h"
#include "net/message.h"

namespace kernel {

// Linux's net.core.somaxconn, and net.core.rmem_default and wmem_default.
inline constexpr int kLargestBacklog = 4096;
inline constexpr int kDefaultBufferSize = 212'992;

// What a change of a socket's state is notified with.
inline constexpr Events kStateChange = kReadable | kWritable | POLLRDHUP | POLLERR | POLLHUP;

// An option as one number, for `switch`.
constexpr int OptionKey(int level, int name) { return level << 16 | name; }

// The options of a socket. Of the integers, only those that were set are stored.
struct SocketOptions {
  struct Entry {
    uint16_t level;
    uint16_t name;
    int value;
  };

  int Get(int level, int name, int initial = 0) const;
  bool IsOn(int level, int name) const { return Get(level, name) != 0; }
  void Set(int level, int name, int value);

  Vector<Entry> integers;
  Nanoseconds receive_timeout = kNever;
  Nanoseconds send_timeout = kNever;
  struct linger linger{};
};

class Socket : public File {
 public:
  int family() const { return family_; }
  int type() const { return type_; }
  int protocol() const { return protocol_; }
  SocketOptions& options() { return options_; }
  const SocketOptions& options() const { return options_; }

  virtual long Bind(const SocketAddress& address) = 0;
  virtual long Connect(const SocketAddress& address) = 0;
  virtual long GetName(SocketAddress& address) = 0;
  virtual long GetPeerName(SocketAddress& address) = 0;
  virtual long Send(IoVector& vector, const OutgoingMessage& message) = 0;
  virtual long Receive(IoVector& vector, IncomingMessage& message) = 0;

  // By default these are EOPNOTSUPP. Accept stores the peer's address unless `peer` is null.
  virtual long Listen(int backlog);
  virtual long Accept(Ref<Socket>& connection, SocketAddress* peer);
  virtual long Shutdown(bool input, bool output);

  virtual bool IsListening() const;

  // Gives an integer option its effect, or refuses it, before it is stored.
  virtual long ApplyOption(int level, int name, int value);

  // Sets an option that is not in the table of integers; by default ENOPROTOOPT.
  virtual long SetOtherOption(int key, UserAddress value, size_t size);

  // Returns SO_ERROR and clears it.
  virtual int TakeError();
  // Leaves a negative errno for the next call to report.
  void KeepError(long error) { error_ = static_cast<int>(-error); }

  // Whether a call has found no room to send, or no connection yet, since this was last asked.
  bool TakeLackOfRoom() { return std::exchange(lacked_room_, false); }

  long Read(IoVector& vector) final;
  long Write(IoVector& vector) final;
  long Stat(Status& status) final;
  long Ioctl(uint32_t request, UserAddress argument) final;

 protected:
  struct Room {
    WaitLine* line;
    RefCounted* owner;
  };

  // The waits of one call, under SO_RCVTIMEO or SO_SNDTIMEO.
  class BlockingCall {
   public:
    BlockingCall(Socket& socket, Nanoseconds timeout, int flags)
        : socket_(socket),
          timeout_((flags & MSG_DONTWAIT) != 0 ? 0 : timeout),
          peeks_((flags & MSG_PEEK) != 0) {}

    bool blocks() const { return timeout_ != 0 && !socket_.nonblocking(); }

    // Returns 0 to try again, -EAGAIN, kRestart, or -EINTR: a call with a timeout never restarts.
    // With `room`, the line for room in another socket, a turn in that also ends the wait.
    long Wait(Events events, const char* purpose, Room room = {});

   private:
    long Sleep(Events events, const char* purpose, Room room);

    Socket& socket_;
    Nanoseconds timeout_;
    Nanoseconds deadline_ = kNever;
    bool peeks_;
    // It keeps the line of `place_` in existence, if that is another socket's.
    Ref<RefCounted> room_owner_;
    WaitLine::Place place_;
  };

  Socket(int family, int type, int protocol);

  // The results of SIOCINQ and SIOCOUTQ; by default ENOTTY.
  virtual long UnreadBytes();
  virtual long UnsentBytes();
  // SIOCATMARK; by default false.
  virtual bool IsAtMark();

  // The events that follow from error_ and the two shutdown flags.
  Events ShutdownEvents() const;

  // Returns -error_ and clears it.
  long ReportError() { return -std::exchange(error_, 0); }

  // How many bytes a blocking read of a stream waits for.
  size_t ReceiveTarget(size_t size, int flags) const;

  // Adds SCM_TIMESTAMP or SCM_TIMESTAMPNS if the options ask for one.
  void PutTimestamp(IncomingMessage& message) const;

  // Returns -EPIPE, and raises SIGPIPE unless the flags have MSG_NOSIGNAL.
  static long BrokenPipe(int flags);

  SocketOptions options_;
  int error_ = 0;
  bool input_shut_ = false;
  bool output_shut_ = false;
  bool lacked_room_ = false;

 private:
  uint8_t family_;
  uint8_t type_;
  uint8_t protocol_;
  uint32_t inode_;
  WaitLine receiving_ = LineFor(kReadable);
};

// Finds the socket of a descriptor. Returns 0, -EBADF or -ENOTSOCK.
long GetSocket(int descriptor, Ref<Socket>& socket);

// Gives a new socket its descriptor, with the kSocketFlags among `flags`.
inline constexpr int kSocketFlags = SOCK_NONBLOCK | SOCK_CLOEXEC;
long InstallSocket(const Ref<Socket>& socket, int flags);

}  // namespace kernel

#endif  // BACKTAB_KERNEL_NET_SOCKET_H_
