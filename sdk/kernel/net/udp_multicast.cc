// The multicast options of UDP sockets. The kernel checks them and keeps the list of groups, and
// the host delivers by it.

#include <netinet/in.h>

#include <algorithm>

#include "net/interfaces.h"
#include "net/udp_socket.h"
#include "system_call.h"

namespace kernel {
namespace {

// Linux's default limits allow 20 groups with 10 sources each.
constexpr size_t kMostMemberships = 200;

template <typename T>
long ReadOption(UserAddress value, size_t size, T& request) {
  return size < sizeof request ? -EINVAL : User<T>(value).Read(request);
}

bool IsInterface(int index) { return index == kLoopbackIndex || index == kEthernetIndex; }

// The index of the interface that has an address; 0 for the wildcard, and -1 if none has it.
int InterfaceWith(const in_addr& wanted) {
  const IpAddress address = IpAddress::FromIpv4(&wanted);
  if (address.IsAny()) return 0;
  if (address.IsLoopback()) return kLoopbackIndex;
  return address == AddressOf(kEthernetIndex, AF_INET) ? kEthernetIndex : -1;
}

// Of the family AF_UNSPEC if the address has another family than the option.
IpAddress AddressIn(const sockaddr_storage& storage, int family) {
  SocketAddress address;
  address.Assign(&storage, sizeof storage);
  if (address.family() != family) return {};
  const auto ipv4 = address.As<sockaddr_in>();
  const auto ipv6 = address.As<sockaddr_in6>();
  return family == AF_INET ? IpAddress::FromIpv4(&ipv4.sin_addr)
                           : IpAddress::FromIpv6(ipv6.sin6_addr.s6_addr);
}

// Takes an ip_mreqn, or an ip_mreq, which lacks the index.
long ReadIpv4Request(UserAddress value, size_t size, ip_mreqn& request) {
  if (size < sizeof(ip_mreq)) return -EINVAL;
  return CopyIn(&request, value, size < sizeof request ? sizeof(ip_mreq) : sizeof request);
}

int InterfaceOf(const ip_mreqn& request) {
  return request.imr_ifindex != 0 ? request.imr_ifindex : InterfaceWith(request.imr_address);
}

}  // namespace

bool UdpSocket::AnnounceGroups() {
  const bool loops = options_.Get(IPPROTO_IP, IP_MULTICAST_LOOP, 1) != 0 &&
                     options_.Get(IPPROTO_IPV6, IPV6_MULTICAST_LOOP, 1) != 0;
  const bool leaves_node = options_.Get(IPPROTO_IP, IP_MULTICAST_TTL, 1) != 0 &&
                           options_.Get(IPPROTO_IPV6, IPV6_MULTICAST_HOPS, 1) != 0;
  if (!host_.SetMulticast(loops, leaves_node, options_.Get(IPPROTO_IP, IP_MULTICAST_ALL, 1) != 0)) {
    return false;
  }
  for (const auto& [group, interface, source] : memberships_) {
    if (group.family == AF_INET || host_.family() == AF_INET6) {
      host_.JoinGroup(group, interface, source);
    }
  }
  return true;
}

long UdpSocket::Join(Membership wanted) {
  if (!wanted.group.IsMulticast()) return -EINVAL;
  if (wanted.interface == 0 && AddressOf(kEthernetIndex, wanted.group.family).family != AF_UNSPEC) {
    wanted.interface = kEthernetIndex;
  }
  if (!IsInterface(wanted.interface)) return -ENODEV;
  const auto same_group = [&](const Membership& other) {
    return other.group == wanted.group && other.interface == wanted.interface;
  };
  for (const Membership& other : memberships_) {
    if (same_group(other) && wanted.source.family == AF_UNSPEC) return -EADDRINUSE;
    if (same_group(other) && wanted.source == other.source) return -EADDRNOTAVAIL;
  }
  if (memberships_.size() == kMostMemberships) return -ENOBUFS;
  // The first source limits a membership that was for all.
  std::erase_if(memberships_, [&](const Membership& other) {
    return same_group(other) && other.source.family == AF_UNSPEC;
  });
  memberships_.push_back(wanted);
  if (AnnounceGroups()) return 0;
  memberships_.clear();
  return -ENODEV;
}

long UdpSocket::Leave(const Membership& unwanted) {
  const auto first = std::ranges::find_if(memberships_, [&](const Membership& other) {
    return other.group == unwanted.group &&
           (unwanted.interface == 0 || other.interface == unwanted.interface);
  });
  const bool all_sources = unwanted.source.family == AF_UNSPEC;
  if (first == memberships_.end()) return all_sources ? -EADDRNOTAVAIL : -EINVAL;
  const int interface = first->interface;
  const size_t count = std::erase_if(memberships_, [&](const Membership& other) {
    return other.group == unwanted.group && other.interface == interface &&
           (all_sources || other.source == unwanted.source);
  });
  AnnounceGroups();
  return count > 0 ? 0 : -EADDRNOTAVAIL;
}

long UdpSocket::SetMulticastInterface(int key, UserAddress value, size_t size) {
  int index = 0;
  if (key == OptionKey(IPPROTO_IPV6, IPV6_MULTICAST_IF)) {
    RETURN_IF_ERROR(ReadOption(value, size, index));
    if (index != 0 && !IsInterface(index)) return -ENODEV;
    options_.Set(IPPROTO_IPV6, IPV6_MULTICAST_IF, index);
  } else {
    ip_mreqn request{};
    RETURN_IF_ERROR(size < sizeof(ip_mreq) ? ReadOption(value, size, request.imr_address)
                                           : ReadIpv4Request(value, size, request));
    index = InterfaceOf(request);
    if (index != 0 && !IsInterface(index)) return -EADDRNOTAVAIL;
    options_.Set(IPPROTO_IP, IP_MULTICAST_IF, static_cast<int>(request.imr_address.s_addr));
  }
  multicast_interface_ = index;
  return 0;
}

long UdpSocket::ApplyOption(int level, int name, int value) {
  switch (OptionKey(level, name)) {
    case OptionKey(IPPROTO_IP, IP_MULTICAST_ALL):
    case OptionKey(IPPROTO_IP, IP_MULTICAST_LOOP):
    case OptionKey(IPPROTO_IP, IP_MULTICAST_TTL):
    case OptionKey(IPPROTO_IPV6, IPV6_MULTICAST_HOPS):
    case OptionKey(IPPROTO_IPV6, IPV6_MULTICAST_LOOP):
      options_.Set(level, name, value);
      AnnounceGroups();
      return 0;
    default:
      return InetSocket::ApplyOption(level, name, value);
  }
}

long UdpSocket::SetOtherOption(int key, UserAddress value, size_t size) {
  const int level = key >> 16;
  const int name = key & 0xffff;
  const int option_family = level == IPPROTO_IP ? AF_INET : AF_INET6;
  const auto change = [this](bool joins, const Membership& membership) {
    return joins ? Join(membership) : Leave(membership);
  };
  switch (key) {
    case OptionKey(IPPROTO_IP, IP_MULTICAST_IF):
    case OptionKey(IPPROTO_IPV6, IPV6_MULTICAST_IF):
      return SetMulticastInterface(key, value, size);
    case OptionKey(IPPROTO_IP, IP_ADD_MEMBERSHIP):
    case OptionKey(IPPROTO_IP, IP_DROP_MEMBERSHIP): {
      ip_mreqn request{};
      RETURN_IF_ERROR(ReadIpv4Request(value, size, request));
      return change(name == IP_ADD_MEMBERSHIP,
                    {IpAddress::FromIpv4(&request.imr_multiaddr), InterfaceOf(request), {}});
    }
    case OptionKey(IPPROTO_IP, IP_ADD_SOURCE_MEMBERSHIP):
    case OptionKey(IPPROTO_IP, IP_DROP_SOURCE_MEMBERSHIP): {
      ip_mreq_source request;
      RETURN_IF_ERROR(ReadOption(value, size, request));
      return change(
          name == IP_ADD_SOURCE_MEMBERSHIP,
          {IpAddress::FromIpv4(&request.imr_multiaddr), InterfaceWith(request.imr_interface),
           IpAddress::FromIpv4(&request.imr_sourceaddr)});
    }
    case OptionKey(IPPROTO_IPV6, IPV6_JOIN_GROUP):
    case OptionKey(IPPROTO_IPV6, IPV6_LEAVE_GROUP): {
      ipv6_mreq request;
      RETURN_IF_ERROR(ReadOption(value, size, request));
      return change(name == IPV6_JOIN_GROUP, {IpAddress::FromIpv6(request.ipv6mr_multiaddr.s6_addr),
                                              static_cast<int>(request.ipv6mr_interface),
                                              {}});
    }
    case OptionKey(IPPROTO_IP, MCAST_JOIN_GROUP):
    case OptionKey(IPPROTO_IP, MCAST_LEAVE_GROUP):
    case OptionKey(IPPROTO_IPV6, MCAST_JOIN_GROUP):
    case OptionKey(IPPROTO_IPV6, MCAST_LEAVE_GROUP): {
      group_req request;
      RETURN_IF_ERROR(ReadOption(value, size, request));
      return change(
          name == MCAST_JOIN_GROUP,
          {AddressIn(request.gr_group, option_family), static_cast<int>(request.gr_interface), {}});
    }
    case OptionKey(IPPROTO_IP, MCAST_JOIN_SOURCE_GROUP):
    case OptionKey(IPPROTO_IP, MCAST_LEAVE_SOURCE_GROUP):
    case OptionKey(IPPROTO_IPV6, MCAST_JOIN_SOURCE_GROUP):
    case OptionKey(IPPROTO_IPV6, MCAST_LEAVE_SOURCE_GROUP): {
      group_source_req request;
      RETURN_IF_ERROR(ReadOption(value, size, request));
      const Membership membership{AddressIn(request.gsr_group, option_family),
                                  static_cast<int>(request.gsr_interface),
                                  AddressIn(request.gsr_source, option_family)};
      if (membership.source.family != membership.group.family) return -EADDRNOTAVAIL;
      return change(name == MCAST_JOIN_SOURCE_GROUP, membership);
    }
    default:
      return -ENOPROTOOPT;
  }
}

}  // namespace kernel
