#include "raft-wasm/node/info.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <string_view>
#include <utility>

#include "raft-core/text.h"
#include "raft-wasm/redis/command.h"
#include "raft-wasm/redis/text.h"

namespace raftd {
namespace {

using raft::Cat;

template <class Value>
std::string Field(std::string_view name, const Value& value) {
  return Cat(name, ":", value, "\r\n");
}

// As Redis shows sizes: 512B, 1.50K, 2.00G.
std::string HumanSize(uint64_t bytes) {
  if (bytes < 1024) return Cat(bytes, "B");
  auto size = static_cast<double>(bytes) / 1024;
  std::string_view units = "KMGTPE";
  while (size >= 1024) {
    size /= 1024;
    units.remove_prefix(1);
  }
  const auto thousandths = static_cast<uint64_t>(size * 1000);
  const uint64_t hundredths = (thousandths + 5) / 10;
  return Cat(hundredths / 100, ".", hundredths / 10 % 10, hundredths % 10, units.substr(0, 1));
}

// Null while no leader is known.
const MemberFacts* FindLeader(const Facts& facts) {
  for (const MemberFacts& member : facts.members) {
    if (member.address.id == facts.leader) return &member;
  }
  return nullptr;
}

// The members that a leader is connected to.
std::vector<MemberFacts> ConnectedReplicas(const Facts& facts) {
  std::vector<MemberFacts> replicas;
  for (const MemberFacts& member : facts.members) {
    const bool is_replica = facts.role == raft::Role::kLeader && member.address.id != facts.id;
    if (is_replica && member.connected) replicas.push_back(member);
  }
  return replicas;
}

std::string ServerSection(const Facts& facts) {
  return Field("redis_version", redis::kRedisVersion) + Field("redis_mode", "standalone") +
         Field("arch_bits", sizeof(void*) * 8) + Field("tcp_port", facts.client_port) +
         Field("uptime_in_seconds", facts.uptime_s) +
         Field("uptime_in_days", facts.uptime_s / 86'400);
}

std::string ClientsSection(const Facts& facts) {
  return Field("connected_clients", facts.clients) + Field("maxclients", facts.max_clients) +
         Field("blocked_clients", facts.blocked_clients);
}

std::string MemorySection(const Facts& facts) {
  return Field("used_memory", facts.used_memory) +
         Field("used_memory_human", HumanSize(facts.used_memory)) +
         Field("used_memory_peak", facts.peak_memory) +
         Field("used_memory_peak_human", HumanSize(facts.peak_memory)) +
         Field("used_memory_dataset", facts.dataset_memory) + Field("maxmemory", facts.max_memory) +
         Field("maxmemory_human", HumanSize(facts.max_memory)) +
         Field("maxmemory_policy", "noeviction") +
         Field("mem_clients_normal", facts.client_memory) +
         Field("raft_maxmemory", facts.cluster_max_memory);
}

// A node accepts clients only after it has opened its files.
std::string PersistenceSection(const Facts& /*facts*/) { return Field("loading", 0); }

std::string StatsSection(const Facts& facts) {
  return Field("total_connections_received", facts.connections) +
         Field("total_commands_processed", facts.commands) +
         Field("evicted_clients", facts.evicted_clients) + Field("raft_reads", facts.reads) +
         Field("raft_writes", facts.writes) + Field("raft_failures", facts.failures);
}

std::string ReplicationSection(const Facts& facts) {
  const bool leads = facts.role == raft::Role::kLeader;
  std::string text = Field("role", leads ? "master" : "slave");
  if (!leads) {
    const MemberFacts* const leader = FindLeader(facts);
    if (leader != nullptr && !leader->address.client.empty()) {
      text += Field("master_host", leader->address.client.host) +
              Field("master_port", leader->address.client.port);
    }
    text += Field("master_link_status", leader != nullptr && leader->connected ? "up" : "down");
  }
  return text + Field("connected_slaves", ConnectedReplicas(facts).size()) +
         Field("master_repl_offset", facts.last_index);
}

// Redis Cluster, which client libraries probe for.
std::string ClusterSection(const Facts& /*facts*/) { return Field("cluster_enabled", 0); }

std::string RaftSection(const Facts& facts) {
  std::string text = Field("cluster", facts.cluster) + Field("id", facts.id.value()) +
                     Field("role", RoleText(facts.role)) + Field("leader", facts.leader.value()) +
                     Field("term", facts.term) + Field("committed", facts.committed) +
                     Field("applied", facts.applied) + Field("last_index", facts.last_index) +
                     Field("snapshot", facts.snapshot) +
                     Field("disk_full", facts.disk_full ? "yes" : "no");
  for (const MemberFacts& member : facts.members) {
    text += Field("member", Cat(member.address.ToLine(), member.votes ? " voter" : " learner",
                                member.connected ? " connected" : " unreachable",
                                member.match.has_value() ? Cat(" match=", *member.match) : ""));
  }
  return text;
}

std::string KeyspaceSection(const Facts& facts) {
  if (facts.keys == 0) return {};
  return Field("db0", Cat("keys=", facts.keys, ",expires=", facts.expiring_keys, ",avg_ttl=0"));
}

constexpr auto kInfoSections =
    std::to_array<std::pair<std::string_view, std::string (*)(const Facts&)>>({
        {"Server", ServerSection},
        {"Clients", ClientsSection},
        {"Memory", MemorySection},
        {"Persistence", PersistenceSection},
        {"Stats", StatsSection},
        {"Replication", ReplicationSection},
        {"Cluster", ClusterSection},
        {"Raft", RaftSection},
        {"Keyspace", KeyspaceSection},
    });

}  // namespace

std::string InfoText(const Facts& facts, const std::vector<std::string>& sections) {
  const auto is_named = [&sections](std::string_view name) {
    return std::any_of(sections.begin(), sections.end(), [name](const std::string& section) {
      return redis::EqualIgnoringCase(section, name);
    });
  };
  const bool all = sections.empty() || is_named("") || is_named("all") || is_named("default") ||
                   is_named("everything");
  std::string text;
  for (const auto& [title, fields] : kInfoSections) {
    if (!all && !is_named(title)) continue;
    text += Cat(text.empty() ? "" : "\r\n", "# ", title, "\r\n", fields(facts));
  }
  return text;
}

void ReplyWithRole(const Facts& facts, redis::ReplyWriter* reply) {
  const auto offset = static_cast<int64_t>(facts.last_index.value());
  if (facts.role == raft::Role::kLeader) {
    const std::vector<MemberFacts> replicas = ConnectedReplicas(facts);
    reply->Array(3);
    reply->BulkString("master");
    reply->Integer(offset);
    reply->Array(replicas.size());
    for (const MemberFacts& replica : replicas) {
      reply->Array(3);
      reply->BulkString(replica.address.client.host);
      reply->BulkString(Cat(replica.address.client.port));
      reply->BulkString(Cat(replica.match.value_or(raft::Index())));
    }
    return;
  }
  const MemberFacts* const leader = FindLeader(facts);
  const Endpoint master = leader == nullptr ? Endpoint() : leader->address.client;
  reply->Array(5);
  reply->BulkString("slave");
  reply->BulkString(master.host);
  reply->Integer(master.port);
  reply->BulkString(leader != nullptr && leader->connected ? "connected" : "connect");
  reply->Integer(offset);
}

}  // namespace raftd
