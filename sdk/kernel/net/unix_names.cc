// The names of AF_UNIX sockets: paths, abstract names, and names that the kernel chooses.

#include <sys/un.h>

#include <algorithm>

#include "base/hash_table.h"
#include "fs/socket_file.h"
#include "net/unix_socket.h"
#include "system_call.h"

namespace kernel {
namespace {

constexpr size_t kNameOffset = offsetof(sockaddr_un, sun_path);

// An automatic name is a zero and this many hexadecimal digits.
constexpr size_t kAutomaticDigits = 5;

constinit HashTable<UnixSocket, UnixSocket::HashOfName, UnixSocket> bound_sockets;
constinit size_t bound_count = 0;
constinit uint32_t last_automatic_name = 0;

// An abstract name has all the bytes of the address; a path ends at the first zero.
long ParseName(const SocketAddress& address, std::string_view& name) {
  if (address.family() != AF_UNIX || address.size() <= kNameOffset ||
      address.size() > sizeof(sockaddr_un)) {
    return -EINVAL;
  }
  name = {reinterpret_cast<const char*>(address.data()) + kNameOffset,
          address.size() - kNameOffset};
  if (name[0] != '\0') name.remove_suffix(name.size() - std::min(name.find('\0'), name.size()));
  return 0;
}

uint32_t HashOf(const FileId& file) { return static_cast<uint32_t>(file.inode); }

// FNV-1a.
uint32_t HashOf(std::span<const char> name) {
  uint32_t hash = 2'166'136'261;
  for (const char letter : name) hash = (hash ^ static_cast<uint8_t>(letter)) * 16'777'619;
  return hash;
}

}  // namespace

uint32_t UnixSocket::HashOfName(const UnixSocket& socket) {
  return socket.file_ ? HashOf(*socket.file_) : HashOf(socket.self_->name);
}

void UnixSocket::Register() {
  bound_sockets.Reserve(++bound_count);
  bound_sockets.Add(*this);
}

void UnixSocket::Unregister() {
  if (linked()) --bound_count;
  Unlink();
}

UnixSocket* UnixSocket::FindAbstract(std::span<const char> name) const {
  for (UnixSocket& socket : bound_sockets.BucketOf(HashOf(name))) {
    const Vector<char>& own = socket.self_->name;
    if (socket.type() == type() && std::equal(own.begin(), own.end(), name.begin(), name.end())) {
      return &socket;
    }
  }
  return nullptr;
}

long UnixSocket::Find(const SocketAddress& address, Ref<Endpoint>& found) const {
  std::string_view name;
  RETURN_IF_ERROR(ParseName(address, name));
  const UnixSocket* match = nullptr;
  if (name[0] == '\0') {
    match = FindAbstract(name);
  } else {
    FileId file;
    RETURN_IF_ERROR(FindSocketFile(name, file));
    // The newest counts, in case a removed file's number was given out again.
    for (const UnixSocket& socket : bound_sockets.BucketOf(HashOf(file))) {
      if (socket.file_ == file) match = &socket;
    }
  }
  if (match == nullptr) return -ECONNREFUSED;
  if (match->type() != type()) return -EPROTOTYPE;
  found = match->self_;
  return 0;
}

long UnixSocket::Autobind() {
  if (!self_->name.empty()) return 0;
  char name[1 + kAutomaticDigits] = {};
  for (uint32_t tries = 0; tries < 1U << 4 * kAutomaticDigits; ++tries) {
    uint32_t number = ++last_automatic_name;
    for (size_t i = kAutomaticDigits; i > 0; --i, number >>= 4) {
      name[i] = "0123456789abcdef"[number & 15];
    }
    if (FindAbstract(name) != nullptr) continue;
    self_->name = Vector<char>(name, name + sizeof name);
    Register();
    return 0;
  }
  return -ENOSPC;
}

long UnixSocket::AutobindForCredentials() {
  return options_.IsOn(SOL_SOCKET, SO_PASSCRED) ? Autobind() : 0;
}

long UnixSocket::Bind(const SocketAddress& address) {
  if (address.family() == AF_UNIX && address.size() == kNameOffset) return Autobind();
  std::string_view name;
  RETURN_IF_ERROR(ParseName(address, name));
  const bool is_path = name[0] != '\0';
  FileId file;
  if (!self_->name.empty()) {
    return is_path && FindSocketFile(name, file) == 0 ? -EADDRINUSE : -EINVAL;
  }
  if (is_path) {
    RETURN_IF_ERROR(CreateSocketFile(name, file));
    file_ = file;
  } else if (FindAbstract(name) != nullptr) {
    return -EADDRINUSE;
  }
  self_->name = Vector<char>(name.size() + (is_path ? 1 : 0));
  std::memcpy(self_->name.data(), name.data(), name.size());
  Register();
  return 0;
}

void UnixSocket::StoreName(const Endpoint& endpoint, SocketAddress& address) {
  // A path that fills sun_path has its zero behind that.
  struct {
    sa_family_t family = AF_UNIX;
    char name[sizeof(sockaddr_un::sun_path) + 1];
  } stored;
  std::copy(endpoint.name.begin(), endpoint.name.end(), stored.name);
  address.Assign(&stored, kNameOffset + endpoint.name.size());
}

long UnixSocket::GetName(SocketAddress& address) {
  StoreName(*self_, address);
  return 0;
}

long UnixSocket::GetPeerName(SocketAddress& address) {
  if (!peer_) return -ENOTCONN;
  StoreName(*peer_, address);
  return 0;
}

}  // namespace kernel
