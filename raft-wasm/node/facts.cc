#include "raft-wasm/node/facts.h"

#include <algorithm>
#include <charconv>

#include "raft-core/text.h"

namespace raftd {
namespace {

using raft::Cat;

// Microseconds as seconds, without trailing zeros.
std::string Seconds(uint64_t us) {
  std::string text = Cat(us / 1'000'000, ".");
  const std::string fraction = std::to_string(1'000'000 + us % 1'000'000).substr(1);
  text += fraction.substr(0, fraction.find_last_not_of('0') + 1);
  return text.ends_with('.') ? text + "0" : text;
}

void AddMetric(std::string_view name, std::string_view type, std::string_view help, uint64_t value,
               std::string* text) {
  text->append(Cat("# HELP raftd_", name, " ", help, "\n# TYPE raftd_", name, " ", type, "\nraftd_",
                   name, " ", value, "\n"));
}

}  // namespace

void Durations::Add(std::chrono::nanoseconds duration) {
  const auto us = static_cast<uint64_t>(
      std::chrono::duration_cast<std::chrono::microseconds>(duration).count());
  ++counts_[static_cast<size_t>(std::lower_bound(kBoundsUs.begin(), kBoundsUs.end(), us) -
                                kBoundsUs.begin())];
  ++count_;
  sum_us_ += us;
}

std::string_view RoleText(raft::Role role) {
  switch (role) {
    case raft::Role::kFollower:
      return "follower";
    case raft::Role::kCandidate:
      return "candidate";
    case raft::Role::kLeader:
      return "leader";
    case raft::Role::kPreCandidate:
      return "pre-candidate";
  }
  return "unknown";
}

std::string JsonString(std::string_view text) {
  constexpr char kDigits[] = "0123456789abcdef";
  std::string quoted = "\"";
  for (const char c : text) {
    if (c == '"' || c == '\\') {
      quoted.append({'\\', c});
    } else if (static_cast<unsigned char>(c) < 0x20) {
      quoted.append("\\u00").append({kDigits[c >> 4], kDigits[c & 15]});
    } else {
      quoted.push_back(c);
    }
  }
  return quoted + "\"";
}

std::string StatusJson(const Facts& facts) {
  std::string members;
  for (const MemberFacts& member : facts.members) {
    const auto endpoint = [](const Endpoint& each) {
      return each.empty() ? "null" : JsonString(each.ToString());
    };
    members += Cat(members.empty() ? "" : ",", "{\"id\":", member.address.id.value(),
                   ",\"peer\":", endpoint(member.address.peer),
                   ",\"client\":", endpoint(member.address.client),
                   ",\"http\":", endpoint(member.address.http), ",\"votes\":", member.votes,
                   ",\"connected\":", member.connected,
                   ",\"match\":", member.match.has_value() ? Cat(*member.match) : "null", "}");
  }
  return Cat("{\"cluster\":", JsonString(facts.cluster), ",\"id\":", facts.id.value(),
             ",\"role\":\"", RoleText(facts.role),
             "\",\"leader\":", facts.leader == raft::kNoNode ? "null" : Cat(facts.leader.value()),
             ",\"term\":", facts.term, ",\"committed\":", facts.committed,
             ",\"applied\":", facts.applied, ",\"lastIndex\":", facts.last_index,
             ",\"snapshot\":", facts.snapshot, ",\"diskFull\":", facts.disk_full,
             ",\"uptimeSeconds\":", facts.uptime_s, ",\"clients\":", facts.clients,
             ",\"waiting\":", facts.waiting, ",\"keys\":", facts.keys, ",\"members\":[", members,
             "]}");
}

std::string MetricsText(const Facts& facts) {
  std::string text;
  const auto gauge = [&](std::string_view name, std::string_view help, uint64_t value) {
    AddMetric(name, "gauge", help, value, &text);
  };
  const auto counter = [&](std::string_view name, std::string_view help, uint64_t value) {
    AddMetric(name, "counter", help, value, &text);
  };
  gauge("leader", "Whether this node is the leader.", facts.role == raft::Role::kLeader);
  gauge("has_leader", "Whether this node knows a leader.", facts.leader != raft::kNoNode);
  gauge("term", "The current Raft term.", facts.term.value());
  gauge("committed_index", "Index of the last committed entry.", facts.committed.value());
  gauge("applied_index", "Index of the last applied entry.", facts.applied.value());
  gauge("last_index", "Index of the last entry in the log.", facts.last_index.value());
  gauge("snapshot_index", "Index of the last entry in the latest snapshot.",
        facts.snapshot.value());
  gauge("members", "Nodes in the cluster.", facts.members.size());
  gauge("connected_members", "Members that this node is connected to, including itself.",
        static_cast<uint64_t>(std::count_if(facts.members.begin(), facts.members.end(),
                                            [](const auto& each) { return each.connected; })));
  gauge("disk_full", "Whether the disk is full.", facts.disk_full);
  gauge("clients", "Connected clients.", facts.clients);
  gauge("waiting_requests", "Requests waiting for a leader or a majority.", facts.waiting);
  gauge("keys", "Keys in the database.", facts.keys);
  gauge("memory_bytes", "Heap memory in use.", facts.used_memory);
  gauge("dataset_bytes", "Size of the data, as the memory limit counts it.", facts.dataset_memory);
  gauge("dataset_limit_bytes", "Memory limit that all nodes apply, or 0.",
        facts.cluster_max_memory);
  gauge("client_memory_bytes", "Memory held for requests and replies.", facts.client_memory);
  gauge("uptime_seconds", "Time since the node started.", facts.uptime_s);
  counter("leader_changes_total", "Leader changes that this node has seen.", facts.elections);
  counter("reads_total", "Reads answered by this node.", facts.reads);
  counter("writes_total", "Writes answered by this node.", facts.writes);
  counter("failed_requests_total", "Requests that timed out or met a full disk.", facts.failures);
  counter("evicted_clients_total", "Clients disconnected to free memory.", facts.evicted_clients);
  text +=
      "# HELP raftd_sync_seconds Latency of fsync for the log and snapshots.\n"
      "# TYPE raftd_sync_seconds histogram\n";
  uint64_t up_to = 0;
  for (size_t i = 0; i < Durations::kBoundsUs.size(); ++i) {
    up_to += facts.syncs.in_class(i);
    text += Cat("raftd_sync_seconds_bucket{le=\"", Seconds(Durations::kBoundsUs[i]), "\"} ", up_to,
                "\n");
  }
  text += Cat("raftd_sync_seconds_bucket{le=\"+Inf\"} ", facts.syncs.count(),
              "\nraftd_sync_seconds_sum ", Seconds(facts.syncs.sum_us()),
              "\nraftd_sync_seconds_count ", facts.syncs.count(), "\n");
  return text;
}

}  // namespace raftd
