#include "raft-wasm/node/info.h"

#include <gtest/gtest.h>

#include <string>

namespace raftd {
namespace {

TEST(InfoText, HasTheSectionsThatAreAskedFor) {
  const Facts facts{};
  const std::string all = InfoText(facts, {});
  EXPECT_EQ(all.find("# Server\r\n"), 0U);
  EXPECT_NE(all.find("\r\n\r\n# Raft\r\n"), std::string::npos);
  // What monitoring programs ask for.
  for (const char* name : {"all", "ALL", "default", "everything"}) {
    EXPECT_EQ(InfoText(facts, {"server", name}), all) << name;
  }
  EXPECT_EQ(InfoText(facts, {"keyspace", "nosuch", "Clients", "clients"}),
            "# Clients\r\nconnected_clients:0\r\nmaxclients:0\r\nblocked_clients:0\r\n\r\n"
            "# Keyspace\r\n");
  EXPECT_EQ(InfoText(facts, {"nosuch"}), "");
}

TEST(InfoText, ShowsMemoryInRedisUnits) {
  Facts facts{};
  facts.used_memory = 1023;
  facts.peak_memory = 1536;
  facts.max_memory = uint64_t{2} << 30;
  facts.dataset_memory = 700;
  facts.client_memory = 80;
  facts.cluster_max_memory = 9000;
  EXPECT_EQ(InfoText(facts, {"memory"}),
            "# Memory\r\nused_memory:1023\r\nused_memory_human:1023B\r\nused_memory_peak:1536\r\n"
            "used_memory_peak_human:1.50K\r\nused_memory_dataset:700\r\n"
            "maxmemory:2147483648\r\nmaxmemory_human:2.00G\r\n"
            "maxmemory_policy:noeviction\r\nmem_clients_normal:80\r\nraft_maxmemory:9000\r\n");
}

}  // namespace
}  // namespace raftd
