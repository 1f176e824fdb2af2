// NodeClient: a blocking connection to a node's client port, for the few replies that a backup
// needs.
#ifndef RAFT_WASM_BACKUP_NODE_CLIENT_H_
#define RAFT_WASM_BACKUP_NODE_CLIENT_H_

#include <csignal>
#include <initializer_list>
#include <string>
#include <string_view>
#include <utility>

#include "raft-core/status.h"
#include "raft-wasm/net/descriptor.h"
#include "raft-wasm/net/endpoint.h"

namespace raftd::backup {

struct Reply {
  enum class Type { kValue, kNull, kError };
  Type type = Type::kValue;
  // A string, the digits of an integer, or the text of an error.
  std::string text;
};

class NodeClient {
 public:
  // Calls fail once *interrupted is set, which a signal handler may do.
  NodeClient(Endpoint node, const volatile std::sig_atomic_t* interrupted)
      : node_(std::move(node)), interrupted_(interrupted) {}

  // Tries each address of the node.
  raft::Status Connect();
  // Sends a command and waits for its reply. An error reply is not a failure.
  raft::Status Ask(std::initializer_list<std::string_view> command, Reply* reply);

 private:
  // Waits for an event of poll.
  raft::Status Wait(int event);
  raft::Status ReceiveMore();
  raft::Status ReadReply(Reply* reply);
  raft::Status Failure(std::string_view what) const;

  const Endpoint node_;
  const volatile std::sig_atomic_t* const interrupted_;
  Descriptor socket_;
  std::string input_;
};

}  // namespace raftd::backup

#endif  // RAFT_WASM_BACKUP_NODE_CLIENT_H_
