#include "net/route_messages.h"

#include <linux/rtnetlink.h>

#include <algorithm>
#include <cerrno>
#include <cstring>

#include "net/interfaces.h"

namespace kernel {
namespace {

// RFC 2863's operational states.
constexpr uint8_t kStateUnknown = 0;
constexpr uint8_t kStateUp = 6;

// The lowest two bits of a message's type say whether it creates, deletes, gets or sets.
constexpr int kKindMask = 3;

class Reply {
 public:
  Reply(const nlmsghdr& request, uint32_t port) : request_(request), port_(port) {}

  bool is_dump() const { return (request_.nlmsg_flags & NLM_F_DUMP) != 0; }

  template <typename Body>
  void Begin(uint16_t type, const Body& body) {
    start_ = bytes_.size();
    const uint16_t flags = is_dump() && type != NLMSG_ERROR ? NLM_F_MULTI : 0;
    const nlmsghdr header{0, type, flags, request_.nlmsg_seq, port_};
    Append(&header, sizeof header);
    Append(&body, sizeof body);
  }

  void Attribute(uint16_t type, const void* data, size_t size) {
    const rtattr header{static_cast<uint16_t>(sizeof(rtattr) + size), type};
    Append(&header, sizeof header);
    Append(data, size);
  }

  void Attribute(uint16_t type, const IpAddress& address) {
    Attribute(type, address.bytes, address.size());
  }

  // Also pads the data, and updates the length of the present message.
  void Append(const void* data, size_t size) {
    const size_t end = bytes_.size();
    bytes_.resize(end + NLMSG_ALIGN(size));
    if (size > 0) std::memcpy(bytes_.data() + end, data, size);
    const auto length = static_cast<uint32_t>(bytes_.size() - start_);
    std::memcpy(bytes_.data() + start_, &length, sizeof length);
  }

  Vector<uint8_t> Take() { return std::move(bytes_); }

 private:
  nlmsghdr request_;
  uint32_t port_;
  Vector<uint8_t> bytes_;
  size_t start_ = 0;
};

void AddLink(Reply& reply, const Interface& interface) {
  ifinfomsg link{};
  link.ifi_type = interface.hardware_type;
  link.ifi_index = interface.index;
  link.ifi_flags = interface.flags;
  const uint8_t state = interface.index == kLoopbackIndex ? kStateUnknown : kStateUp;
  reply.Begin(RTM_NEWLINK, link);
  reply.Attribute(IFLA_IFNAME, interface.name, std::strlen(interface.name) + 1);
  reply.Attribute(IFLA_MTU, &interface.mtu, sizeof interface.mtu);
  reply.Attribute(IFLA_OPERSTATE, &state, sizeof state);
  reply.Attribute(IFLA_ADDRESS, interface.hardware_address, sizeof interface.hardware_address);
}

void AddAddress(Reply& reply, const Interface& interface, const InterfaceAddress& own) {
  const uint8_t scope = interface.index == kLoopbackIndex ? RT_SCOPE_HOST : RT_SCOPE_UNIVERSE;
  reply.Begin(RTM_NEWADDR,
              ifaddrmsg{static_cast<uint8_t>(own.address.family), own.prefix_length,
                        IFA_F_PERMANENT, scope, static_cast<uint32_t>(interface.index)});
  reply.Attribute(IFA_ADDRESS, own.address);
  if (own.address.family != AF_INET) return;
  reply.Attribute(IFA_LOCAL, own.address);
  if (interface.index != kLoopbackIndex) reply.Attribute(IFA_BROADCAST, BroadcastOf(own));
  reply.Attribute(IFA_LABEL, interface.name, std::strlen(interface.name) + 1);
}

void AddRoute(Reply& reply, const Interface& interface, const InterfaceAddress& own) {
  const bool local = interface.index == kLoopbackIndex;
  rtmsg route{};
  route.rtm_family = static_cast<uint8_t>(own.address.family);
  route.rtm_dst_len = own.prefix_length;
  route.rtm_table = local ? RT_TABLE_LOCAL : RT_TABLE_MAIN;
  route.rtm_protocol = RTPROT_KERNEL;
  route.rtm_scope = local ? RT_SCOPE_HOST : RT_SCOPE_LINK;
  route.rtm_type = local ? RTN_LOCAL : RTN_UNICAST;
  reply.Begin(RTM_NEWROUTE, route);
  reply.Attribute(RTA_DST, NetworkOf(own));
  reply.Attribute(RTA_PREFSRC, own.address);
  reply.Attribute(RTA_OIF, &interface.index, sizeof interface.index);
}

// All other lists, such as that of the neighbours, are empty.
void Dump(Reply& reply, int type, int family) {
  if (type == RTM_GETLINK) {
    for (const Interface& interface : Interfaces()) AddLink(reply, interface);
  }
  for (const int each : {AF_INET, AF_INET6}) {
    for (const Interface& interface : Interfaces()) {
      const InterfaceAddress& own = each == AF_INET ? interface.ipv4 : interface.ipv6;
      if (own.address.family != each || (family != AF_UNSPEC && family != each)) continue;
      if (type == RTM_GETADDR) AddAddress(reply, interface, own);
      if (type == RTM_GETROUTE) AddRoute(reply, interface, own);
    }
  }
  reply.Begin(NLMSG_DONE, 0);
}

int GetLink(Reply& reply, ConstBytes payload) {
  ifinfomsg wanted;
  if (payload.size() < sizeof wanted) return -EINVAL;
  std::memcpy(&wanted, payload.data(), sizeof wanted);
  if (wanted.ifi_index <= 0) return -EOPNOTSUPP;
  for (const Interface& interface : Interfaces()) {
    if (interface.index != wanted.ifi_index) continue;
    AddLink(reply, interface);
    return 0;
  }
  return -ENODEV;
}

}  // namespace

Vector<uint8_t> AnswerRouteRequest(const nlmsghdr& request, ConstBytes payload, uint32_t port) {
  Reply reply(request, port);
  const int type = request.nlmsg_type;
  int error = 0;
  if ((request.nlmsg_flags & NLM_F_REQUEST) == 0 || type < RTM_BASE || payload.empty()) {
    // Linux ignores these, except for the acknowledgement.
  } else if (type > RTM_MAX) {
    error = -EOPNOTSUPP;
  } else if ((type & kKindMask) != (RTM_GETLINK & kKindMask)) {
    error = -EPERM;
  } else if (reply.is_dump()) {
    Dump(reply, type, payload[0]);
    return reply.Take();
  } else {
    error = type == RTM_GETLINK ? GetLink(reply, payload) : -EOPNOTSUPP;
  }
  if (error != 0 || (request.nlmsg_flags & NLM_F_ACK) != 0) {
    reply.Begin(NLMSG_ERROR, nlmsgerr{error, request});
    if (error != 0) reply.Append(payload.data(), payload.size());
  }
  return reply.Take();
}

}  // namespace kernel
