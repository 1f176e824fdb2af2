// IP addresses and endpoints. An IPv4-mapped IPv6 address is always held as the IPv4 address.

#ifndef BACKTAB_KERNEL_NET_IP_ADDRESS_H_
#define BACKTAB_KERNEL_NET_IP_ADDRESS_H_

#include <sys/socket.h>

#include <cstddef>
#include <cstdint>

namespace kernel {

struct IpAddress {
  static constexpr IpAddress Any(int family) { return {static_cast<uint16_t>(family), {}}; }
  static IpAddress Loopback(int family);

  // From 4 bytes in network order, and from 16, which may be an IPv4-mapped address.
  static IpAddress FromIpv4(const void* bytes);
  static IpAddress FromIpv6(const uint8_t* bytes);

  // Stores 16 bytes in network order; an IPv4 address is mapped.
  void ToIpv6(uint8_t* to) const;

  size_t size() const { return family == AF_INET ? 4 : 16; }
  bool IsAny() const;
  bool IsLoopback() const;
  bool IsMulticast() const { return family == AF_INET ? bytes[0] >> 4 == 14 : bytes[0] == 0xff; }
  // Of all networks, of the node's network, or of loopback.
  bool IsBroadcast() const;
  bool operator==(const IpAddress& other) const;

  uint16_t family = AF_UNSPEC;
  // In network order. The bytes after size() are zero.
  uint8_t bytes[16] = {};
};

struct IpEndpoint {
  bool operator==(const IpEndpoint&) const = default;

  IpAddress address;
  uint16_t port = 0;  // in host order
};

}  // namespace kernel

#endif  // BACKTAB_KERNEL_NET_IP_ADDRESS_H_
