// Invariants: what must hold in every run of a cluster, whatever happens to it: the properties of
// Raft paper figure 3, and that nobody forgets what it has promised. It sees all nodes at once and
// remembers the whole history, which none of them can.
#ifndef RAFT_SIM_INVARIANTS_H_
#define RAFT_SIM_INVARIANTS_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "raft-core/message.h"
#include "raft-core/raft.h"
#include "raft-core/text.h"

namespace raft::sim {

class Invariants {
 public:
  // To be called after everything that a node did, before it is asked for more.
  void Check(const Raft& raft);
  // The node sends a message to another.
  void Sent(const Raft& raft, const Message& message);
  // The node has applied an entry.
  void Applied(NodeId node, const Entry& entry);
  // The node's state machine is in this state after the entry at `index`.
  void HasState(NodeId node, Index index, std::string_view state);
  // The node has been started again.
  void Restarted(const Raft& raft);

  // The first thing that was wrong; empty if all is well.
  const std::string& violation() const { return violation_; }
  template <class... Args>
  void Violate(const Args&... args) {
    if (violation_.empty()) violation_ = Cat(args...);
  }

  // How far the group has committed.
  Index committed() const { return committed_.empty() ? Index() : committed_.rbegin()->first; }
  // None if no node was seen to commit the index, as with the first one of a group.
  std::optional<Entry> CommittedEntry(Index index) const;

 private:
  // An entry, and what every log that holds it must hold before it.
  struct Known {
    Term previous;
    EntryType type;
    Bytes data;
  };
  struct Committed {
    Term term;
    // The term of the node that was first seen to know it. It was committed in this term at the
    // latest.
    Term known_in;
  };
  struct Node {
    // The terms of the entries in its log, as last seen, from `first` on.
    Index first{1};
    std::vector<Term> terms;
    Index committed;
    Term led;
    // What it must remember after a crash: the end of the log that it has acknowledged, the term it
    // has answered in, and its vote there.
    LogPosition acknowledged;
    Term term;
    NodeId vote;

    Index last() const { return first.Previous() + terms.size(); }
  };

  void CheckLog(const Raft& raft, Node* node);
  void CheckCommitted(const Raft& raft, Node* node);
  void CheckLeader(const Raft& raft, Node* node);
  void Acknowledge(const Raft& raft, Index index, Node* node);
  void Promise(Term term, NodeId vote, NodeId voter, Node* node);

  std::map<NodeId, Node> nodes_;
  std::map<std::pair<Index, Term>, Known> entries_;
  std::map<Index, Committed> committed_;
  std::map<Term, NodeId> leaders_;
  // Hashes, since states may be large.
  std::map<Index, size_t> states_;
  std::string violation_;
};

}  // namespace raft::sim

#endif  // RAFT_SIM_INVARIANTS_H_
