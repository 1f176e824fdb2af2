// The node's network interfaces: `lo`, and `eth0` with the node's addresses in its network. They
// never change while the program runs.

#ifndef BACKTAB_KERNEL_NET_INTERFACES_H_
#define BACKTAB_KERNEL_NET_INTERFACES_H_

#include <cstdint>
#include <span>

#include "base/user_memory.h"
#include "net/ip_address.h"

namespace kernel {

struct InterfaceAddress {
  IpAddress address;  // AF_UNSPEC if the interface has none of this family
  uint8_t prefix_length;
};

struct Interface {
  int index;
  const char* name;
  uint32_t flags;          // IFF_UP and so on
  uint16_t hardware_type;  // ARPHRD_LOOPBACK or ARPHRD_ETHER
  uint8_t hardware_address[6];
  int mtu;
  InterfaceAddress ipv4;
  InterfaceAddress ipv6;
};

inline constexpr int kLoopbackIndex = 1;
inline constexpr int kEthernetIndex = 2;

// In the order of their indices. The first call asks the host, and links its UDP interface.
std::span<const Interface> Interfaces();

// The address of the interface with an index that exists; of the family AF_UNSPEC if it has none.
IpAddress AddressOf(int index, int family);

// The address with all host bits cleared, and with all set.
IpAddress NetworkOf(const InterfaceAddress& address);
IpAddress BroadcastOf(const InterfaceAddress& address);

// SIOCGIFCONF and the other requests of netdevice(7); -ENOTTY for the rest.
long InterfaceIoctl(uint32_t request, UserAddress argument);

}  // namespace kernel

#endif  // BACKTAB_KERNEL_NET_INTERFACES_H_
