// A call that Linux does not have: the C library asks the host's resolver with it, so that
// getaddrinfo needs no UDP and works in other hosts.

#include "fs/utf8.h"
#include "host/network.h"
#include "system_call.h"

namespace kernel {
namespace {

constexpr size_t kLongestHostName = 255;
constexpr size_t kMostAddresses = 48;

}  // namespace

// Stores up to `most` addresses of 16 bytes, with those of IPv4 mapped, and returns how many.
SYSTEM_CALL(resolve_name, (UserAddress name, size_t size, UserAddress addresses, size_t most)) {
  char text[kLongestHostName];
  if (size > sizeof text) return -EINVAL;
  RETURN_IF_ERROR(CopyIn(text, name, size));
  // WASI traps on any other string.
  if (!IsUtf8({text, size})) return -EINVAL;
  IpAddress found[kMostAddresses];
  const long count = host::ResolveName({text, size}, {found, std::min(most, kMostAddresses)});
  for (long i = 0; i < count; ++i) {
    uint8_t bytes[16];
    found[i].ToIpv6(bytes);
    RETURN_IF_ERROR(
        CopyOut(addresses + static_cast<size_t>(i) * sizeof bytes, bytes, sizeof bytes));
  }
  return count;
}

}  // namespace kernel
