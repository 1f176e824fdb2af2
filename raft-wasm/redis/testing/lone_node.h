// A node that is alone, without sockets: every action of its connections is done at once, or when
// the test says so.
#ifndef RAFT_WASM_REDIS_TESTING_LONE_NODE_H_
#define RAFT_WASM_REDIS_TESTING_LONE_NODE_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "raft-core/check.h"
#include "raft-wasm/redis/connection.h"
#include "raft-wasm/redis/database.h"

namespace redis::testing {

inline constexpr uint64_t kOrigin = 7;

class LoneNode {
 public:
  LoneNode() { context.origin = kOrigin; }

  // Does what the connection asks for until it asks for nothing, and takes its output.
  std::string Serve(Connection* connection) {
    while (true) {
      const Action action = connection->Next(now_ms);
      if (action.kind == Action::Kind::kNone || action.kind == Action::Kind::kClose) break;
      connection->Complete(action.ticket, Do(action));
    }
    return TakeOutput(connection);
  }

  Result Do(const Action& action) {
    if (action.kind == Action::Kind::kRead) return database.Read(now_ms, action.data);
    RAFT_CHECK(action.kind == Action::Kind::kWrite);
    Applied applied;
    const raft::Status status = database.Apply(raft::Index(++index), action.data, &applied);
    RAFT_CHECK(status.ok(), status.message());
    return std::move(applied.result);
  }

  static std::string TakeOutput(Connection* connection) {
    std::string output;
    while (!connection->output().empty()) {
      output += connection->output();
      connection->Sent(connection->output().size());
    }
    return output;
  }

  // The replies to a line, or several.
  std::string Ask(Connection* connection, std::string_view lines) {
    connection->Receive(lines);
    connection->Receive("\r\n");
    return Serve(connection);
  }

  ConnectionContext context;
  Database database{kOrigin};
  uint64_t index = 0;
  uint64_t now_ms = 1'000'000;
};

}  // namespace redis::testing

#endif  // RAFT_WASM_REDIS_TESTING_LONE_NODE_H_
