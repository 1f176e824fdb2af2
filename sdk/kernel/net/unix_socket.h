// AF_UNIX sockets of all three types, in kernel memory. unix_socket.cc has their connections,
// unix_names.cc their names, and unix_transfer.cc their messages.
//
// Sockets refer to each other through endpoints, which outlive them, so a peer never keeps a socket
// open. A message waits in the receiver's queue and counts against the sender's buffer.

#ifndef BACKTAB_KERNEL_NET_UNIX_SOCKET_H_
#define BACKTAB_KERNEL_NET_UNIX_SOCKET_H_

#include <optional>

#include "base/list.h"
#include "fs/inode.h"
#include "net/socket.h"
#include "process/identity.h"

namespace kernel {

inline constexpr ucred kNoCredentials{0, ~0U, ~0U};

inline ucred OwnCredentials() { return {ProcessId(), kUserId, kGroupId}; }

class UnixSocket final : public Socket, public ListNode<UnixSocket> {
 public:
  explicit UnixSocket(int type);
  ~UnixSocket() override;

  static void Pair(UnixSocket& one, UnixSocket& other);

  long Bind(const SocketAddress& address) override;
  long Connect(const SocketAddress& address) override;
  long Listen(int backlog) override;
  long Accept(Ref<Socket>& connection, SocketAddress* peer) override;
  long Shutdown(bool input, bool output) override;
  long GetName(SocketAddress& address) override;
  long GetPeerName(SocketAddress& address) override;
  long Send(IoVector& vector, const OutgoingMessage& message) override;
  long Receive(IoVector& vector, IncomingMessage& message) override;
  Events Readiness(Events interest) override;
  bool IsListening() const override { return listening_; }
  long ApplyOption(int level, int name, int value) override;

  const ucred& peer_credentials() const { return peer_credentials_; }

  // For a bound socket: the hash of its file or its abstract name.
  static uint32_t HashOfName(const UnixSocket& socket);

 private:
  // Whether a sender to the endpoint would get room or an error.
  static bool AnswersSenders(void* endpoint, Events events);

  struct Endpoint : RefCounted {
    UnixSocket* socket = nullptr;  // null once it is closed
    // The bytes of sun_path, with a path's final zero; empty for a socket without a name.
    Vector<char> name;
    // What the messages that it has sent count, until they are received.
    size_t in_flight = 0;
    // Notified when the socket's queue gets shorter, or takes no more.
    WaitQueue room;
    // The threads that wait for it to connect or to send a datagram.
    WaitLine senders{room, kAllEvents, AnswersSenders, this};
  };

  // Data, or for a listener a connection that waits to be accepted.
  struct Message : Allocated, ListNode<> {
    ~Message();

    Ref<Endpoint> sender;
    size_t cost = 0;
    Buffer data;
    size_t consumed = 0;
    Vector<Ref<File>> rights;
    ucred credentials = OwnCredentials();
    Ref<UnixSocket> connection;
  };

  // Passes on the news that the peer has room to those who poll this socket.
  struct RoomRelay : Waiter {
    explicit RoomRelay(UnixSocket& owner);
    UnixSocket& socket;
  };

  long UnreadBytes() override;
  long UnsentBytes() override;
  bool IsAtMark() override;

  bool is_datagram() const { return type() == SOCK_DGRAM; }
  UnixSocket* peer() const { return peer_ ? peer_->socket : nullptr; }

  // Names
  void Register();
  void Unregister();
  long Autobind();
  long AutobindForCredentials();
  UnixSocket* FindAbstract(std::span<const char> name) const;
  long Find(const SocketAddress& address, Ref<Endpoint>& found) const;
  static void StoreName(const Endpoint& endpoint, SocketAddress& address);

  // Connections
  long ConnectDatagrams(const SocketAddress& address);
  void SetDatagramPeer(Ref<Endpoint> peer);
  bool MaySendTo(const UnixSocket& receiver) const;
  bool IsFullFor(const UnixSocket& sender) const;

  // Messages
  size_t send_buffer_size() const;
  bool HasRoomToSend() const;
  long NewMessage(IoVector& vector, size_t size, Vector<Ref<File>>& rights, UnixSocket& receiver);
  void Enqueue(Message& message);
  void DropFirst();
  void DropAll();
  void PutAncillary(const Message& from, IncomingMessage& message) const;
  long SendBytes(IoVector& vector, const OutgoingMessage& message, Vector<Ref<File>>& rights);
  long SendPacket(IoVector& vector, const OutgoingMessage& message, Vector<Ref<File>>& rights);
  long ReceiveBytes(IoVector& vector, IncomingMessage& message);
  long ReceiveUrgent(IoVector& vector, IncomingMessage& message);
  // Whether a message is the urgent byte, or stays in the queue where that was.
  bool IsMark(const Message& message) const;
  long ReceivePacket(IoVector& vector, IncomingMessage& message);
  // Copies queued bytes. Returns whether a read may go on to what follows them.
  bool CopyBytes(IoVector& vector, IncomingMessage& message);

  Ref<Endpoint> self_;
  Ref<Endpoint> peer_;
  ucred peer_credentials_ = kNoCredentials;
  std::optional<FileId> file_;  // if it is bound to a path
  bool listening_ = false;
  int backlog_;
  int queued_ = 0;
  List<Message> queue_;
  Message* urgent_ = nullptr;  // the one in the queue that MSG_OOB receives
  RoomRelay relay_;
};

}  // namespace kernel

#endif  // BACKTAB_KERNEL_NET_UNIX_SOCKET_H_
