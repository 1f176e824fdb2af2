#include "raft-sim/invariants.h"

#include <algorithm>
#include <functional>
#include <optional>

namespace raft::sim {
namespace {

// Whether a log that ends at `a` is as up to date as one that ends at `b` (Raft paper section
// 5.4.1).
bool IsUpToDate(const LogPosition& a, const LogPosition& b) {
  return std::pair(a.term, a.index) >= std::pair(b.term, b.index);
}

}  // namespace

void Invariants::Check(const Raft& raft) {
  Node& node = nodes_[raft.id()];
  CheckLog(raft, &node);
  CheckCommitted(raft, &node);
  if (raft.role() == Role::kLeader) CheckLeader(raft, &node);
}

// Log Matching: entries of the same index and term are the same and follow the same ones. By
// induction over the entries it is enough to compare each new one with what is known of it.
void Invariants::CheckLog(const Raft& raft, Node* node) {
  const RaftLog& log = raft.log();
  const Index first = log.FirstIndex();
  if (first > node->first) {
    const uint64_t dropped = std::min<uint64_t>(first - node->first, node->terms.size());
    node->terms.erase(node->terms.begin(),
                      node->terms.begin() + static_cast<std::ptrdiff_t>(dropped));
    node->first = first;
  }
  const Index last = log.LastIndex();
  Index same = std::min(node->last(), last);
  while (same >= first && log.TermOf(same) != node->terms[same - node->first]) {
    same = same.Previous();
  }
  if (same < node->committed && node->committed <= node->last()) {
    Violate("node ", raft.id(), " replaced entry ", same.Next(), " although it knew that ",
            node->committed, " entries were committed");
  }
  if (same < node->acknowledged.index) {
    // A new leader replaces what others have not committed, and may begin with entries of terms
    // before those that go.
    node->acknowledged = {log.TermOf(same).value_or(Term()), same};
  }
  node->terms.resize(same.Next() - node->first);
  if (same == last) return;
  Term previous = log.TermOf(same).value_or(Term());
  const std::optional<std::vector<Entry>> entries = log.EntriesFrom(same.Next(), kNoLimit);
  if (!entries.has_value()) {
    Violate("node ", raft.id(), " cannot read its log from entry ", same.Next());
    return;
  }
  for (const Entry& entry : *entries) {
    const auto [known, added] =
        entries_.try_emplace({entry.index, entry.term}, Known{previous, entry.type, entry.data});
    if (known->second.previous != previous || known->second.type != entry.type ||
        known->second.data != entry.data) {
      Violate("logs differ at or before entry ", entry.index, " of term ", entry.term, ": node ",
              raft.id(), " holds another one than was seen before");
    }
    node->terms.push_back(entry.term);
    previous = entry.term;
  }
}

void Invariants::CheckCommitted(const Raft& raft, Node* node) {
  const RaftLog& log = raft.log();
  for (Index index = std::max(node->committed.Next(), log.FirstIndex()); index <= log.committed();
       index = index.Next()) {
    const Term term = log.TermOf(index).value_or(Term());
    const auto [known, added] = committed_.try_emplace(index, Committed{term, raft.term()});
    if (known->second.term != term) {
      Violate("two entries are committed at index ", index, ": one of term ", known->second.term,
              ", and on node ", raft.id(), " one of term ", term);
    }
  }
  node->committed = log.committed();
}

void Invariants::CheckLeader(const Raft& raft, Node* node) {
  const RaftLog& log = raft.log();
  // A leader counts itself for entries of its own term once they are durable. Of earlier ones it
  // claims more, which decides nothing: they are never committed by counting.
  const auto self = raft.progress().find(raft.id());
  if (self != raft.progress().end() && log.TermOf(self->second.match()) == raft.term()) {
    Acknowledge(raft, self->second.match(), node);
  }
  if (node->led == raft.term()) return;
  node->led = raft.term();
  // Election Safety.
  const auto [known, added] = leaders_.try_emplace(raft.term(), raft.id());
  if (known->second != raft.id()) {
    Violate("two leaders in term ", raft.term(), ": nodes ", known->second, " and ", raft.id());
  }
  // Leader Completeness. By Log Matching it is enough to look at the last entry that was committed
  // in an earlier term.
  for (auto last = committed_.rbegin(); last != committed_.rend(); ++last) {
    const auto& [index, committed] = *last;
    if (committed.known_in >= raft.term()) continue;
    if (index >= log.FirstIndex() && log.TermOf(index) != committed.term) {
      Violate("node ", raft.id(), " leads term ", raft.term(), " without entry ", index,
              ", which was committed in term ", committed.known_in);
    }
    return;
  }
}

void Invariants::Sent(const Raft& raft, const Message& message) {
  Node& node = nodes_[raft.id()];
  if (message.type == MessageType::kAppResp && !message.reject) {
    Promise(message.term, kNoNode, raft.id(), &node);
    Acknowledge(raft, message.index, &node);
  }
  if (message.type == MessageType::kVoteResp && !message.reject) {
    Promise(message.term, message.to, raft.id(), &node);
  }
}

void Invariants::Acknowledge(const Raft& raft, Index index, Node* node) {
  const LogPosition position{raft.log().TermOf(index).value_or(Term()), index};
  if (!IsUpToDate(node->acknowledged, position)) node->acknowledged = position;
}

void Invariants::Promise(Term term, NodeId vote, NodeId voter, Node* node) {
  if (term < node->term) return;
  if (term > node->term) node->vote = kNoNode;
  node->term = term;
  if (vote == kNoNode) return;
  if (node->vote != kNoNode && node->vote != vote) {
    Violate("node ", voter, " voted for both ", node->vote, " and ", vote, " in term ", term);
  }
  node->vote = vote;
}

void Invariants::Applied(NodeId node, const Entry& entry) {
  const auto committed = committed_.find(entry.index);
  if (committed != committed_.end() && committed->second.term != entry.term) {
    Violate("node ", node, " applied at index ", entry.index, " an entry of term ", entry.term,
            ", where one of term ", committed->second.term, " is committed");
  }
}

std::optional<Entry> Invariants::CommittedEntry(Index index) const {
  const auto committed = committed_.find(index);
  if (committed == committed_.end()) return std::nullopt;
  const auto known = entries_.find({index, committed->second.term});
  if (known == entries_.end()) return std::nullopt;
  Entry entry;
  entry.index = index;
  entry.term = committed->second.term;
  entry.type = known->second.type;
  entry.data = known->second.data;
  return entry;
}

void Invariants::HasState(NodeId node, Index index, std::string_view state) {
  const size_t hash = std::hash<std::string_view>()(state);
  const auto [known, added] = states_.try_emplace(index, hash);
  if (known->second != hash) {
    Violate("node ", node, " holds another state after entry ", index, " than others do");
  }
}

void Invariants::Restarted(const Raft& raft) {
  Node& node = nodes_[raft.id()];
  const HardState state = raft.hard_state();
  const LogPosition last = raft.log().Last();
  if (state.term < node.term) {
    Violate("node ", raft.id(), " had answered in term ", node.term, " and restarted in term ",
            state.term);
  }
  if (state.term == node.term && node.vote != kNoNode && state.vote != node.vote) {
    Violate("node ", raft.id(), " forgot its vote for ", node.vote, " in term ", node.term);
  }
  if (!IsUpToDate(last, node.acknowledged)) {
    Violate("node ", raft.id(), " had acknowledged entry ", node.acknowledged.index, " of term ",
            node.acknowledged.term, ", and restarted with a log that ends at ", last.index,
            " of term ", last.term);
  }
  // What was not durable may be gone, and what it knew of the commit index.
  node.first = Index(1);
  node.terms.clear();
  node.committed = Index();
  node.led = Term();
}

}  // namespace raft::sim
