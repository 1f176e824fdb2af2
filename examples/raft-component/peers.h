// Carries Raft's messages over TCP, each behind its length. Node N listens as node-N. A message is
// dropped if its node cannot be reached, which Raft tolerates. The threads here never end.
#ifndef EXAMPLES_RAFT_COMPONENT_PEERS_H_
#define EXAMPLES_RAFT_COMPONENT_PEERS_H_

#include "raft-core/message.h"

// Starts to accept connections, and calls `receive` on their threads. Returns whether it could.
bool Listen(void (*receive)(raft::Message message));

// Never blocks. Only one thread may call it.
void SendToPeer(const raft::Message& message);

#endif  // EXAMPLES_RAFT_COMPONENT_PEERS_H_
