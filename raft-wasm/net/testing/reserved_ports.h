// Ports for tests whose servers start later, or restart.
#ifndef RAFT_WASM_NET_TESTING_RESERVED_PORTS_H_
#define RAFT_WASM_NET_TESTING_RESERVED_PORTS_H_

#include <gtest/gtest.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <cstdint>
#include <vector>

#include "raft-wasm/net/descriptor.h"

namespace raftd {

// Holds ports of 127.0.0.1 with sockets that are bound but do not listen. Linux never picks such a
// port for another socket, yet Listen can take it, because both set SO_REUSEADDR.
class ReservedPorts {
 public:
  // Reserves another port for the lifetime of this object.
  uint16_t Add() {
    const int holder = holders_.emplace_back(socket(AF_INET, SOCK_STREAM, 0)).get();
    const int yes = 1;
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    socklen_t size = sizeof address;
    EXPECT_EQ(setsockopt(holder, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes), 0);
    EXPECT_EQ(bind(holder, reinterpret_cast<sockaddr*>(&address), size), 0);
    EXPECT_EQ(getsockname(holder, reinterpret_cast<sockaddr*>(&address), &size), 0);
    return ntohs(address.sin_port);
  }

 private:
  std::vector<Descriptor> holders_;
};

}  // namespace raftd

#endif  // RAFT_WASM_NET_TESTING_RESERVED_PORTS_H_
