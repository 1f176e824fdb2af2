// A node whose clients send anything, whose log holds any entries and whose snapshot may be any. It
// has to go on, and another node that applies the same entries has to hold the same.
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "raft-core/check.h"
#include "raft-core/encoding.h"
#include "raft-storage/snapshot_file.h"
#include "raft-wasm/redis/connection.h"
#include "raft-wasm/redis/database.h"
#include "tests/fuzz/files.h"

namespace raft::fuzz {
namespace {

using redis::Action;
using redis::Applied;
using redis::Connection;
using redis::Database;
using redis::Result;

constexpr Index kSnapshotIndex{5};
constexpr uint64_t kOrigin = 1;

// Commands may ask for long strings, but this many bytes have to do for a fuzzer.
constexpr size_t kMaxEntryBytes = 4000;

std::unique_ptr<SimulatedDisk> MakeSnapshot(std::string_view state) {
  auto disk = std::make_unique<SimulatedDisk>();
  std::unique_ptr<DataDirectory> directory;
  std::unique_ptr<SnapshotWriter> writer;
  Status status = DataDirectory::Open(disk.get(), kDirectory, &directory);
  if (status.ok()) {
    status = SnapshotWriter::Create(directory.get(), kIdentity, {{Term(2), kSnapshotIndex}, {}},
                                    &writer);
  }
  if (status.ok()) status = writer->Append(state);
  if (status.ok()) status = writer->Finish();
  RAFT_CHECK(status.ok(), status.message());
  return disk;
}

Status Restore(std::string_view state, Database* database) {
  const std::unique_ptr<SimulatedDisk> disk = MakeSnapshot(state);
  std::unique_ptr<SnapshotReader> reader;
  const Status status = SnapshotReader::Open(disk.get(), kDirectory, kSnapshotIndex, &reader);
  RAFT_CHECK(status.ok(), status.message());
  return database->Restore(reader.get());
}

// The state as it is in a snapshot.
std::string StateOf(const Database& database) {
  redis::StringSink sink;
  database.Write(&sink);
  return sink.TakeText();
}

class Nodes {
 public:
  Nodes() {
    context_.origin = kOrigin;
    context_.max_entry_bytes = kMaxEntryBytes;
  }

  void Happen(const Part& event) {
    if (event.name == "client") {
      Converse(event.bytes);
    } else if (event.name == "entry") {
      static_cast<void>(Apply(event.bytes));
    } else if (event.name == "snapshot") {
      const Status status = Restore(event.bytes, &node_);
      RAFT_CHECK(Restore(event.bytes, &other_).code() == status.code());
      if (!status.ok()) RAFT_CHECK(node_.size() == 0);
    } else if (event.name == "time") {
      now_ms_ += event.bytes.size() * 100;
    }
  }

  void Check() {
    const std::string state = StateOf(node_);
    RAFT_CHECK(StateOf(other_) == state, "the nodes differ");
    Database copy(kOrigin);
    const Status status = Restore(state, &copy);
    RAFT_CHECK(status.ok(), status.message());
    RAFT_CHECK(StateOf(copy) == state, "a snapshot differs");
    RAFT_CHECK(copy.Hash() == node_.Hash());
    while (node_.Tidy()) {
    }
    RAFT_CHECK(copy.used_bytes() == node_.used_bytes(), "the count differs");
  }

 private:
  Result Apply(std::string_view data) {
    ++index_;
    Applied applied;
    Applied ignored;
    const Status status = node_.Apply(Index(index_), data, &applied);
    RAFT_CHECK(other_.Apply(Index(index_), data, &ignored).code() == status.code());
    return std::move(applied.result);
  }

  // One client gets the bytes at once, the other one by one. It makes no difference to the parser.
  void Converse(std::string_view bytes) {
    Connection client(&context_);
    client.Receive(bytes);
    Serve(&client);
    redis::RequestParser whole(kMaxEntryBytes);
    redis::RequestParser pieces(kMaxEntryBytes);
    whole.Append(bytes);
    redis::Arguments request;
    redis::Arguments same;
    for (const char byte : bytes) {
      pieces.Append({&byte, 1});
      while (true) {
        const auto outcome = pieces.Next(&same);
        if (outcome == redis::RequestParser::Outcome::kIncomplete) break;
        RAFT_CHECK(whole.Next(&request) == outcome);
        if (outcome == redis::RequestParser::Outcome::kError) return;
        RAFT_CHECK(request == same);
      }
    }
    RAFT_CHECK(whole.Next(&request) == redis::RequestParser::Outcome::kIncomplete);
  }

  void Serve(Connection* client) {
    while (true) {
      const Action action = client->Next(now_ms_);
      switch (action.kind) {
        case Action::Kind::kNone:
          // It may only have to read first.
          if (client->output().empty()) return;
          client->Sent(client->output().size());
          break;
        case Action::Kind::kClose:
          return;
        case Action::Kind::kRead: {
          const uint64_t before = node_.Hash();
          client->Complete(action.ticket, node_.Read(now_ms_, action.data));
          RAFT_CHECK(node_.Hash() == before, "a read has changed something");
          break;
        }
        case Action::Kind::kWrite:
          client->Complete(action.ticket, Apply(action.data));
          break;
        case Action::Kind::kNode:
          client->Complete(action.ticket, {"+OK\r\n", {}});
          break;
      }
    }
  }

  redis::ConnectionContext context_;
  Database node_{kOrigin};
  Database other_{kOrigin + 1};
  uint64_t index_ = 0;
  uint64_t now_ms_ = 1000;
};

std::vector<Input> Seeds() {
  const std::string lines =
      "SET a 1 PX 500 NX\r\nINCRBYFLOAT a 1.5e1\r\nSETRANGE b 9 xy\r\nMSET c 3 d 4\r\n"
      "HSET h f 1 g 2\r\nHINCRBY h f -5\r\nHDEL h g\r\nRPUSH l 1 2 3 2\r\nLREM l -1 2\r\n"
      "LTRIM l 0 -2\r\nLMOVE l m LEFT RIGHT\r\nGET a\r\nSCAN 0 COUNT 2\r\nKEYS [a-c]*\r\n"
      "EXPIRE c 1\r\nRENAME d e\r\nCOPY h i REPLACE\r\nLPOS l 1 RANK -1 COUNT 0\r\n";
  const std::string transaction =
      "HELLO 3\r\nWATCH a\r\nMULTI\r\nGETDEL a\r\nHGETALL h\r\nEXEC\r\nRAFT.SESSION\r\n"
      "RAFT.ONCE 2 1 INCR a\r\nRAFT.ONCE 2 1 INCR a\r\nCLIENT SETNAME x\r\nCONFIG GET *\r\n";
  std::vector<Input> seeds;
  for (const std::string& text : {lines, transaction}) {
    // As entries and as a snapshot, too.
    redis::ConnectionContext context;
    Connection client(&context);
    Database database(0);
    Input input = {
        {"client", text}, {"time", "......"}, {"client", redis::EncodeRequest({"GET", "a"})}};
    client.Receive(text);
    uint64_t index = 0;
    for (Action action; (action = client.Next(1000)).kind != Action::Kind::kNone;) {
      Applied applied;
      if (action.kind == Action::Kind::kWrite) {
        input.push_back({"entry", action.data});
        const Status status = database.Apply(Index(++index), action.data, &applied);
        RAFT_CHECK(status.ok(), status.message());
      } else if (action.kind == Action::Kind::kRead) {
        applied.result = database.Read(1000, action.data);
      }
      client.Complete(action.ticket, std::move(applied.result));
    }
    input.push_back({"snapshot", StateOf(database)});
    seeds.push_back(input);
    // The same under a memory limit, which refuses some of the commands.
    const std::string limits = redis::EncodeMemoryLimits({{1, 1500}, {2, 1}});
    Applied applied;
    RAFT_CHECK(database.Apply(Index(++index), limits, &applied).ok());
    input.insert(input.begin(), {"entry", limits});
    input.back().bytes = StateOf(database);
    seeds.push_back(input);
  }
  return seeds;
}

void ChangeEvent(Part* event, Random* random) {
  if (event->bytes.empty() || (*random)() % 4 != 0) {
    ChangeBytes(&event->bytes);
    return;
  }
  std::string number;
  if (event->name == "client") {
    number = std::to_string(static_cast<int64_t>(InterestingNumber(random)));
  } else {
    AppendVarint(InterestingNumber(random), &number);
  }
  event->bytes.replace((*random)() % event->bytes.size(), 1, number);
}

}  // namespace
}  // namespace raft::fuzz

extern "C" size_t LLVMFuzzerCustomMutator(uint8_t* data, size_t size, size_t max_size,
                                          unsigned seed) {
  using namespace raft::fuzz;
  return MutateInput({Seeds, ChangeEvent, nullptr}, data, size, max_size, seed);
}

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace raft::fuzz;
  Nodes nodes;
  for (const Part& event : ParseInput(data, size)) nodes.Happen(event);
  nodes.Check();
  return 0;
}
