#include "host/sockets.h"
#include "host/sockets_abi.h"
#include "system_call.h"

namespace kernel::host {

struct IncomingDatagram {
  WasiList<uint8_t> payload;
  WasiAddress source;
};

struct OutgoingDatagram {
  WasiList<const uint8_t> payload;
  bool has_destination;
  WasiAddress destination;
};

WASI_IMPORT("sockets/udp", "[method]udp-socket.stream")
void wasi_udp_stream(int32_t, int32_t has_peer, ADDRESS_PARAMETERS, SocketResult<StreamPair>*);
WASI_IMPORT("sockets/udp", "[method]incoming-datagram-stream.receive")
void wasi_udp_receive(int32_t, uint64_t, SocketResult<WasiList<IncomingDatagram>>*);
WASI_IMPORT("sockets/udp", "[method]outgoing-datagram-stream.check-send")
void wasi_udp_check_send(int32_t, SocketResult<uint64_t>*);
WASI_IMPORT("sockets/udp", "[method]outgoing-datagram-stream.send")
void wasi_udp_send(int32_t, const OutgoingDatagram*, size_t, SocketResult<uint64_t>*);

Datagram::~Datagram() {
  if (source_.address.family != AF_UNSPEC) FreeResult(payload_.data());
}

long Socket::OpenStreams(const IpEndpoint* peer) {
  CloseStreams();
  const FlatAddress flat(peer != nullptr ? *peer : IpEndpoint(), family_);
  SocketResult<StreamPair> result;
  wasi_udp_stream(handle_, peer != nullptr, ADDRESS_ARGUMENTS(flat), &result);
  if (result.failed) return result.status();
  input_ = result.value.input;
  output_ = result.value.output;
  return 0;
}

long Socket::Receive(Datagram& datagram) {
  SocketResult<WasiList<IncomingDatagram>> result;
  wasi_udp_receive(input_, 1, &result);
  if (result.failed) return result.status();
  const bool arrived = result.value.size > 0;
  if (arrived) {
    datagram.payload_ = result.value.items->payload.span();
    datagram.source_ = result.value.items->source.ToEndpoint();
  }
  FreeResult(result.value.items);
  return arrived ? 0 : -EAGAIN;
}

IpAddress Socket::LastDestination() {
  Request(SocketRequest::kTellDestination);
  IpEndpoint destination;
  LocalEndpoint(destination);
  return destination.address;
}

bool Socket::SetMulticast(bool loops, bool leaves_node, bool takes_all) {
  const uint32_t flags = (loops ? 1 : 0) | (leaves_node ? 2 : 0) | (takes_all ? 4 : 0);
  return Request(SocketRequest{static_cast<uint32_t>(SocketRequest::kSetMulticast) | flags});
}

void Socket::JoinGroup(const IpAddress& group, int interface, const IpAddress& source) {
  if (source.family != AF_UNSPEC && Request(SocketRequest::kChooseSource)) StartBind({source, 0});
  Request(SocketRequest::kJoinGroup);
  StartBind({group, static_cast<uint16_t>(interface)});
}

long Socket::Send(ConstBytes payload, const IpEndpoint& destination, const IpAddress* source) {
  SocketResult<uint64_t> result;
  wasi_udp_check_send(output_, &result);
  if (result.failed) return result.status();
  if (result.value == 0) return -EAGAIN;
  if (source != nullptr && Request(SocketRequest::kChooseSource) && StartBind({*source, 0}) < 0) {
    return -EINVAL;
  }
  const OutgoingDatagram datagram{
      {payload.data(), payload.size()}, true, WasiAddress::From(destination, family_)};
  wasi_udp_send(output_, &datagram, 1, &result);
  if (result.failed) return result.status();
  return result.value == 0 ? -EAGAIN : 0;
}

}  // namespace kernel::host
