#include "net/ip_address.h"

#include <cstring>

namespace kernel {
namespace {

constexpr uint8_t kMappedPrefix[12] = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff};

}  // namespace

IpAddress IpAddress::Loopback(int family) {
  IpAddress address = Any(family);
  if (family == AF_INET) address.bytes[0] = 127;
  address.bytes[address.size() - 1] = 1;
  return address;
}

IpAddress IpAddress::FromIpv4(const void* bytes) {
  IpAddress address = Any(AF_INET);
  std::memcpy(address.bytes, bytes, address.size());
  return address;
}

IpAddress IpAddress::FromIpv6(const uint8_t* bytes) {
  const bool mapped = std::memcmp(bytes, kMappedPrefix, sizeof kMappedPrefix) == 0;
  IpAddress address = Any(mapped ? AF_INET : AF_INET6);
  std::memcpy(address.bytes, mapped ? bytes + sizeof kMappedPrefix : bytes, address.size());
  return address;
}

void IpAddress::ToIpv6(uint8_t* to) const {
  std::memcpy(to, kMappedPrefix, sizeof kMappedPrefix);
  std::memcpy(to + sizeof bytes - size(), bytes, size());
}

bool IpAddress::IsAny() const { return *this == Any(family); }

bool IpAddress::IsLoopback() const {
  return family == AF_INET ? bytes[0] == 127 : *this == Loopback(family);
}

bool IpAddress::IsBroadcast() const {
  const int network = bytes[0] << 8 | bytes[1];
  return family == AF_INET && bytes[2] == 255 && bytes[3] == 255 &&
         (network == 0xffff || network == 10 << 8 || network == (127 << 8 | 255));
}

bool IpAddress::operator==(const IpAddress& other) const {
  return family == other.family && std::memcmp(bytes, other.bytes, sizeof bytes) == 0;
}

}  // namespace kernel
