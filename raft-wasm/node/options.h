// The options of a node, from its arguments and its configuration file, which have the same names.
#ifndef RAFT_WASM_NODE_OPTIONS_H_
#define RAFT_WASM_NODE_OPTIONS_H_

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "raft-core/logger.h"
#include "raft-core/status.h"
#include "raft-core/types.h"
#include "raft-wasm/net/endpoint.h"

namespace raftd {

struct Options {
  raft::NodeId id;
  std::string cluster = "raftd";
  // The first members of a new cluster, and where they are.
  std::map<raft::NodeId, Endpoint> peers;
  // Where others find this node; empty: as `peers` says.
  Endpoint address;
  // A member to ask for admission.
  Endpoint join;
  bool learner = false;
  std::string data;
  // A backup file or a node's directory, with whose data a new cluster starts.
  std::string restore;
  // Empty: the host of this node's address.
  std::string bind;
  // Empty: `bind`.
  std::string peer_bind;
  std::string client_bind;
  std::string http_bind;
  uint16_t client_port = 6379;
  // 0: none.
  uint16_t http_port = 0;
  std::string http_allow_origin;
  std::vector<std::string> http_allow_hosts;
  // Whether /recording may show keys and values.
  bool recording_data = false;
  std::string password_file;
  std::string peer_secret_file;
  bool redirect = false;
  uint64_t max_clients = 10'000;
  // In bytes; 0: all there is.
  uint64_t max_memory = uint64_t{2} << 30;
  uint64_t tick_ms = 100;
  uint64_t election_ticks = 10;
  bool pre_vote = true;
  bool check_quorum = true;
  uint64_t request_timeout_ms = 10'000;
  uint64_t snapshot_bytes = 16 << 20;
  raft::LogLevel log_level = raft::LogLevel::kInfo;

  // From their files or the environment; empty: none. They must never be printed.
  std::string password;
  std::string peer_secret;

  // What the program is asked for besides running.
  bool help = false;
  bool print_config = false;
  // The arguments of `raftd backup`; empty without that command.
  Endpoint backup_node;
  std::string backup_file;
  // Settings that are valid, but probably not what was meant.
  std::vector<std::string> warnings;

  // Where others find this node, and what it listens on.
  const Endpoint& own_address() const {
    const auto self = peers.find(id);
    return address.empty() && self != peers.end() ? self->second : address;
  }
  // The host that a port listens on. `port_bind` is peer_bind, client_bind or http_bind.
  const std::string& ListenHost(const std::string& port_bind) const {
    if (!port_bind.empty()) return port_bind;
    return bind.empty() ? own_address().host : bind;
  }
  // The host that the cluster lists for that port. A wildcard address is no destination.
  const std::string& AdvertisedHost(const std::string& port_bind) const {
    const bool is_specific = port_bind.find_first_not_of("0.:") != std::string::npos;
    return is_specific ? port_bind : own_address().host;
  }
};

// Reads the program's arguments, the file that --config names, and the secrets. Arguments override
// lines of the file. Errors: kInvalidConfig with a sentence for people.
raft::Status ParseOptions(const std::vector<std::string>& arguments, Options* options);

// The files of a node say to which cluster they belong by a number.
uint64_t ClusterNumber(std::string_view name);

// What --help and --print-config print.
std::string HelpText();
std::string ConfigText(const Options& options);

}  // namespace raftd

#endif  // RAFT_WASM_NODE_OPTIONS_H_
