// A whole node on a simulated disk, and a client on a real connection.
#include "raft-wasm/node/server.h"

#include <arpa/inet.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <memory>
#include <string>

#include "raft-core/seeded_random.h"
#include "raft-storage/testing/simulated_disk.h"
#include "raft-wasm/net/testing/reserved_ports.h"

namespace raftd {
namespace {

class ServerDurability : public testing::Test {
 protected:
  ServerDurability() {
    options_.id = raft::NodeId(1);
    options_.data = "data";
    options_.tick_ms = 1;
    options_.election_ticks = 2;
    options_.request_timeout_ms = 600'000;
  }

  // On free ports.
  raft::Status Open(std::unique_ptr<Server>* server) {
    ReservedPorts ports;
    options_.peers[options_.id] = {"127.0.0.1", ports.Add()};
    options_.client_port = ports.Add();
    return Server::Start(options_, disk_.get(), &random_, &logger_, server);
  }
  void LosePower() {
    server_.reset();
    disk_ = disk_->AfterPowerLoss({});
  }
  raft::Status Restart() {
    LosePower();
    return Open(&server_);
  }

  // Runs the server until it replies or fails. Returns the reply.
  std::string Ask(const std::string& command) {
    const Descriptor client(socket(AF_INET, SOCK_STREAM, 0));
    const sockaddr_in address = {
        AF_INET, htons(options_.client_port), {htonl(INADDR_LOOPBACK)}, {}};
    EXPECT_EQ(connect(client.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address),
              0);
    const std::string line = command + "\r\n";
    EXPECT_EQ(write(client.get(), line.data(), line.size()), std::ssize(line));
    std::string reply(4096, '\0');
    for (int round = 0; round < 5000; ++round) {
      status_ = server_->RunOnce();
      const ssize_t size = recv(client.get(), reply.data(), reply.size(), MSG_DONTWAIT);
      if (size > 0) return reply.substr(0, size);
      if (!status_.ok()) return "";
    }
    return "neither a reply nor an error";
  }

  // Until the node leads and has announced its address, which is a membership change.
  void Settle() {
    const std::string address = options_.own_address().ToString();
    for (int round = 0; Ask("RAFT.INFO").find(address) == std::string::npos; ++round) {
      ASSERT_LT(round, 5000);
      ASSERT_TRUE(server_->RunOnce().ok());
    }
  }

  // Stops the server, and opens its files.
  std::unique_ptr<raft::DurableStorage> Files() {
    LosePower();
    std::unique_ptr<raft::DurableStorage> storage;
    EXPECT_TRUE(raft::DurableStorage::Open(disk_.get(), "data",
                                           {ClusterNumber(options_.cluster), options_.id}, {},
                                           &storage)
                    .ok());
    return storage;
  }

  Options options_;
  raft::SeededRandom random_{1};
  raft::NullLogger logger_;
  std::unique_ptr<raft::SimulatedDisk> disk_ = std::make_unique<raft::SimulatedDisk>();
  std::unique_ptr<Server> server_;
  raft::Status status_;
};

TEST_F(ServerDurability, AcknowledgesOnlyDurableWritesAndStopsAtEveryWriteError) {
  for (uint64_t operation = 0;; ++operation) {
    SCOPED_TRACE(operation);
    server_.reset();
    disk_ = std::make_unique<raft::SimulatedDisk>();
    disk_->FailAt(operation, raft::Fault::kIoError);
    status_ = Open(&server_);
    const std::string reply = status_.ok() ? Ask("SET a 1") : "";
    const bool failed = disk_->operations() > operation;
    ASSERT_EQ(status_.ok(), !failed);
    if (failed && reply.empty()) continue;
    ASSERT_EQ(reply, "+OK\r\n");
    ASSERT_TRUE(Restart().ok());
    ASSERT_EQ(Ask("GET a"), "$1\r\n1\r\n");
    if (!failed) return;
  }
}

TEST_F(ServerDurability, DoesNotStartAfterAReadError) {
  ASSERT_TRUE(Restart().ok());
  for (uint64_t read = 0;; ++read) {
    LosePower();
    disk_->FailReadAt(read);
    const raft::Status status = Open(&server_);
    if (disk_->reads() <= read) return;
    ASSERT_EQ(status.code(), raft::StatusCode::kIoError) << read << ": " << status.message();
  }
}

TEST_F(ServerDurability, RefusesADirectoryInUseOrOfAnotherCluster) {
  ASSERT_TRUE(Restart().ok());
  std::unique_ptr<Server> second;
  EXPECT_EQ(Open(&second).code(), raft::StatusCode::kInUse);
  options_.cluster = "other";
  EXPECT_EQ(Restart().code(), raft::StatusCode::kInvalidConfig);
}

TEST_F(ServerDurability, StopsAtAnEntryOfANewerVersionWithoutASnapshotOrARead) {
  options_.snapshot_bytes = 1;
  ASSERT_TRUE(Restart().ok());
  const raft::Entry newer{raft::Term(1), raft::Index(2), raft::EntryType::kNormal,
                          raft::Bytes(std::string(999, '\177'))};
  ASSERT_TRUE(Files()->Save(std::nullopt, {newer}, nullptr).ok());
  ASSERT_TRUE(Restart().ok());
  EXPECT_EQ(Ask("GET a"), "");
  EXPECT_EQ(status_.code(), raft::StatusCode::kInvalidConfig);
  EXPECT_EQ(Files()->snapshot().index, raft::Index(1));
}

TEST_F(ServerDurability, DoesNotDenyAWriteThatMayStillTakeEffect) {
  options_.request_timeout_ms = 50;
  ASSERT_TRUE(Restart().ok());
  Settle();
  // The failure ends the use of the space that the log has preallocated.
  disk_->FailAt(disk_->operations(), raft::Fault::kNoSpace);
  disk_->SetCapacity(0);
  const std::string reply = Ask("SET a 2");
  EXPECT_TRUE(reply.starts_with("-UNCONFIRMED")) << reply;
}

TEST_F(ServerDurability, KeepsAddressesInItsSnapshots) {
  ASSERT_TRUE(Restart().ok());
  const std::string address = options_.own_address().ToString();
  Settle();
  ASSERT_EQ(Ask("RAFT.SNAPSHOT"), "+OK\r\n");
  ASSERT_GT(Files()->snapshot().index, raft::Index(1));
  // Without an election, the node cannot announce its new ports.
  options_.election_ticks = 1'000'000;
  ASSERT_TRUE(Restart().ok());
  EXPECT_NE(Ask("RAFT.INFO").find(address), std::string::npos);
}

}  // namespace
}  // namespace raftd
