#include "net/interfaces.h"

#include <net/if.h>
#include <net/if_arp.h>
#include <netinet/in.h>
#include <sys/ioctl.h>

#include <cstring>
#include <string_view>

#include "host/network.h"
#include "system_call.h"

namespace kernel {
namespace {

// <linux/if.h> has this flag, and conflicts with <net/if.h>.
constexpr uint32_t kLowerUp = 1 << 16;
constexpr uint32_t kWorking = IFF_UP | IFF_RUNNING | kLowerUp;
constexpr uint32_t kForMany = IFF_BROADCAST | IFF_MULTICAST;

constexpr int kTransmitQueueLength = 1000;

constinit Interface interfaces[] = {
    {kLoopbackIndex, "lo", kWorking | IFF_LOOPBACK, ARPHRD_LOOPBACK, {}, 65536, {{}, 8}, {{}, 128}},
    {kEthernetIndex, "eth0", kWorking | kForMany, ARPHRD_ETHER, {2, 0}, 1500, {{}, 16}, {{}, 64}},
};

void SetName(ifreq& request, const Interface& interface) {
  std::memset(request.ifr_name, 0, sizeof request.ifr_name);
  std::memcpy(request.ifr_name, interface.name, std::strlen(interface.name));
}

long SetAddress(ifreq& request, const IpAddress& address) {
  if (address.family != AF_INET) return -EADDRNOTAVAIL;
  sockaddr_in in{};
  in.sin_family = AF_INET;
  std::memcpy(&in.sin_addr, address.bytes, sizeof in.sin_addr);
  std::memcpy(&request.ifr_addr, &in, sizeof in);
  return 0;
}

long ListAddresses(User<ifconf> argument) {
  ifconf list;
  RETURN_IF_ERROR(argument.Read(list));
  const auto buffer = reinterpret_cast<UserAddress>(list.ifc_buf);
  int used = 0;
  for (const Interface& interface : Interfaces()) {
    ifreq entry{};
    SetName(entry, interface);
    if (SetAddress(entry, interface.ipv4.address) < 0) continue;
    // Without a buffer, the program asks for the size.
    if (buffer != 0) {
      if (list.ifc_len - used < int{sizeof entry}) break;
      RETURN_IF_ERROR(CopyOut(buffer + static_cast<size_t>(used), &entry, sizeof entry));
    }
    used += sizeof entry;
  }
  list.ifc_len = used;
  return argument.Write(list);
}

long Describe(uint32_t command, const Interface& interface, ifreq& request) {
  InterfaceAddress ipv4 = interface.ipv4;
  switch (command) {
    case SIOCGIFNAME:
      SetName(request, interface);
      return 0;
    case SIOCGIFINDEX:
      request.ifr_ifindex = interface.index;
      return 0;
    case SIOCGIFFLAGS:
      request.ifr_flags = static_cast<short>(interface.flags);
      return 0;
    case SIOCGIFMTU:
      request.ifr_mtu = interface.mtu;
      return 0;
    case SIOCGIFMETRIC:
      request.ifr_metric = 0;
      return 0;
    case SIOCGIFTXQLEN:
      request.ifr_qlen = kTransmitQueueLength;
      return 0;
    case SIOCGIFHWADDR:
      request.ifr_hwaddr = {interface.hardware_type, {}};
      std::memcpy(request.ifr_hwaddr.sa_data, interface.hardware_address,
                  sizeof interface.hardware_address);
      return 0;
    case SIOCGIFNETMASK:
      std::memset(ipv4.address.bytes, 0xff, sizeof(in_addr));
      return SetAddress(request, NetworkOf(ipv4));
    case SIOCGIFBRDADDR:
      return SetAddress(request, (interface.flags & IFF_BROADCAST) != 0 ? BroadcastOf(ipv4)
                                                                        : IpAddress::Any(AF_INET));
    default:
      return SetAddress(request, ipv4.address);
  }
}

}  // namespace

std::span<const Interface> Interfaces() {
  auto& [loopback, ethernet] = interfaces;
  if (loopback.ipv4.address.family == AF_UNSPEC) {
    loopback.ipv4.address = IpAddress::Loopback(AF_INET);
    loopback.ipv6.address = IpAddress::Loopback(AF_INET6);
    ethernet.ipv4.address = host::NodeAddress(AF_INET);
    ethernet.ipv6.address = host::NodeAddress(AF_INET6);
    // A locally administered address that is unique in the network.
    std::memcpy(ethernet.hardware_address + 2, ethernet.ipv4.address.bytes, sizeof(in_addr));
  }
  return interfaces;
}

IpAddress NetworkOf(const InterfaceAddress& address) {
  IpAddress network = address.address;
  // All prefixes are whole bytes.
  const size_t kept = address.prefix_length / 8U;
  std::memset(network.bytes + kept, 0, sizeof network.bytes - kept);
  return network;
}

IpAddress BroadcastOf(const InterfaceAddress& address) {
  IpAddress broadcast = address.address;
  const size_t kept = address.prefix_length / 8U;
  std::memset(broadcast.bytes + kept, 0xff, broadcast.size() - kept);
  return broadcast;
}

IpAddress AddressOf(int index, int family) {
  const Interface& interface = Interfaces()[index - 1];
  return (family == AF_INET ? interface.ipv4 : interface.ipv6).address;
}

long InterfaceIoctl(uint32_t request, UserAddress argument) {
  switch (request) {
    case SIOCGIFCONF:
      return ListAddresses(User<ifconf>(argument));
    case SIOCGIFADDR:
    case SIOCGIFBRDADDR:
    case SIOCGIFDSTADDR:
    case SIOCGIFFLAGS:
    case SIOCGIFHWADDR:
    case SIOCGIFINDEX:
    case SIOCGIFMETRIC:
    case SIOCGIFMTU:
    case SIOCGIFNAME:
    case SIOCGIFNETMASK:
    case SIOCGIFTXQLEN:
      break;
    case SIOCADDRT:
    case SIOCDELRT:
    case SIOCSARP:
    case SIOCSIFADDR:
    case SIOCSIFFLAGS:
    case SIOCSIFHWADDR:
    case SIOCSIFMTU:
    case SIOCSIFNETMASK:
      return -EPERM;
    default:
      return -ENOTTY;
  }
  ifreq entry;
  RETURN_IF_ERROR(User<ifreq>(argument).Read(entry));
  entry.ifr_name[IFNAMSIZ - 1] = '\0';
  for (const Interface& interface : Interfaces()) {
    if (request == SIOCGIFNAME ? entry.ifr_ifindex == interface.index
                               : std::string_view(entry.ifr_name) == interface.name) {
      RETURN_IF_ERROR(Describe(request, interface, entry));
      return User<ifreq>(argument).Write(entry);
    }
  }
  return -ENODEV;
}

}  // namespace kernel
