// Sessions, by which a client's command takes effect exactly once (Raft thesis section 6.3).
#include "raft-wasm/key_value_store.h"

#include <gtest/gtest.h>

#include <string>

namespace raft {
namespace {

constexpr uint64_t kSessionTimeoutMs = 1000;

Command Open(uint64_t time_ms) {
  Command command;
  command.kind = Command::Kind::kOpenSession;
  command.time_ms = time_ms;
  return command;
}

Command Append(Index session, uint64_t sequence, uint64_t time_ms, const std::string& value) {
  Command command;
  command.kind = Command::Kind::kAppend;
  command.session = session;
  command.sequence = sequence;
  command.time_ms = time_ms;
  command.key = "key";
  command.value = value;
  return command;
}

TEST(ThesisSection63, ACommandThatIsSentAgainIsAppliedOnce) {
  KeyValueStore store(kSessionTimeoutMs);
  const Index session(1);
  ASSERT_EQ(store.Apply(session, Open(0)), CommandResult::kDone);
  // The client has heard nothing and asks another node, so the command is in the log twice.
  const Command command = Append(session, 1, 0, "a");
  EXPECT_EQ(store.Apply(Index(2), command), CommandResult::kDone);
  EXPECT_EQ(store.Apply(Index(3), command), CommandResult::kDone);
  EXPECT_EQ(store.Get("key"), "a");
  // A late copy, when the client has gone on.
  EXPECT_EQ(store.Apply(Index(4), Append(session, 2, 0, "b")), CommandResult::kDone);
  EXPECT_EQ(store.Apply(Index(5), command), CommandResult::kOutdated);
  EXPECT_EQ(store.Get("key"), "ab");
}

TEST(ThesisSection63, ACommandThatIsSentAgainHasItsFirstResult) {
  KeyValueStore store(kSessionTimeoutMs);
  const Index session(1);
  ASSERT_EQ(store.Apply(session, Open(0)), CommandResult::kDone);
  Command command = Append(session, 1, 0, "new");
  command.kind = Command::Kind::kCompareAndSet;
  EXPECT_EQ(store.Apply(Index(2), command), CommandResult::kDone);
  // By now the value is another than the command expects.
  EXPECT_EQ(store.Apply(Index(3), command), CommandResult::kDone);
  command.sequence = 2;
  EXPECT_EQ(store.Apply(Index(4), command), CommandResult::kNotEqual);
  EXPECT_EQ(store.Apply(Index(5), command), CommandResult::kNotEqual);
}

TEST(KeyValueStore, CountsTheBytesOfItsValues) {
  KeyValueStore store(kSessionTimeoutMs);
  const Index session(1);
  ASSERT_EQ(store.Apply(session, Open(0)), CommandResult::kDone);
  ASSERT_EQ(store.Apply(Index(2), Append(session, 1, 0, "ab")), CommandResult::kDone);
  ASSERT_EQ(store.Apply(Index(3), Append(session, 2, 0, "cde")), CommandResult::kDone);
  EXPECT_EQ(store.bytes(), 5u);
  const std::string encoded = store.Encode();
  Command put = Append(session, 3, 0, "f");
  put.kind = Command::Kind::kPut;
  ASSERT_EQ(store.Apply(Index(4), put), CommandResult::kDone);
  EXPECT_EQ(store.bytes(), 1u);
  ASSERT_TRUE(store.Decode(encoded).ok());
  EXPECT_EQ(store.bytes(), 5u);
}

TEST(ThesisSection63, SessionsEndByTheTimeOfTheGroup) {
  KeyValueStore store(kSessionTimeoutMs);
  const Index unused(1);
  const Index used(2);
  ASSERT_EQ(store.Apply(unused, Open(5000)), CommandResult::kDone);
  ASSERT_EQ(store.Apply(used, Open(5000)), CommandResult::kDone);
  ASSERT_EQ(store.Apply(Index(3), Append(used, 1, 5900, "a")), CommandResult::kDone);
  // A leader whose clock is behind does not turn time back.
  ASSERT_EQ(store.Apply(Index(4), Open(3000)), CommandResult::kDone);
  ASSERT_EQ(store.Apply(Index(5), Append(used, 2, 3000, "b")), CommandResult::kDone);
  ASSERT_EQ(store.Apply(Index(6), Open(6001)), CommandResult::kDone);
  EXPECT_EQ(store.Apply(Index(7), Append(unused, 1, 6001, "c")), CommandResult::kNoSession);
  EXPECT_EQ(store.Apply(Index(8), Append(used, 3, 6001, "d")), CommandResult::kDone);
  EXPECT_EQ(store.Get("key"), "abd");
}

TEST(ThesisSection63, SessionsInUseOutliveAnyClock) {
  for (const uint64_t timeout_ms : {kSessionTimeoutMs, ~uint64_t{0}}) {
    KeyValueStore store(timeout_ms);
    const Index session(1);
    ASSERT_EQ(store.Apply(session, Open(~uint64_t{0})), CommandResult::kDone);
    ASSERT_EQ(store.Apply(Index(2), Open(1)), CommandResult::kDone);
    EXPECT_EQ(store.Apply(Index(3), Append(session, 1, 1, "a")), CommandResult::kDone);
  }
}

// A follower that gets a snapshot must refuse the same repetitions as one that has the log.
TEST(ThesisSection63, SnapshotsHoldTheSessions) {
  KeyValueStore store(kSessionTimeoutMs);
  const Index session(1);
  ASSERT_EQ(store.Apply(session, Open(0)), CommandResult::kDone);
  const Command command = Append(session, 1, 700, "a");
  ASSERT_EQ(store.Apply(Index(2), command), CommandResult::kDone);
  KeyValueStore restored(kSessionTimeoutMs);
  ASSERT_TRUE(restored.Decode(store.Encode()).ok());
  for (KeyValueStore* const each : {&store, &restored}) {
    EXPECT_EQ(each->Apply(Index(3), command), CommandResult::kDone);
    EXPECT_EQ(each->Get("key"), "a");
    ASSERT_EQ(each->Apply(Index(4), Open(1701)), CommandResult::kDone);
    EXPECT_EQ(each->Apply(Index(5), command), CommandResult::kNoSession);
  }
  EXPECT_EQ(restored.Encode(), store.Encode());
}

// Clients count from 1. Such a command is not applied, so it must not seem to be.
TEST(KeyValueStore, RefusesCommandsWithoutNumber) {
  KeyValueStore store(kSessionTimeoutMs);
  ASSERT_EQ(store.Apply(Index(1), Open(0)), CommandResult::kDone);
  EXPECT_EQ(store.Apply(Index(2), Append(Index(1), 0, 0, "a")), CommandResult::kOutdated);
  EXPECT_EQ(store.Get("key"), "");
}

TEST(KeyValueStore, KeepsNoKeysWithoutValue) {
  KeyValueStore store(kSessionTimeoutMs);
  const Index session(1);
  ASSERT_EQ(store.Apply(session, Open(0)), CommandResult::kDone);
  const size_t size = store.Encode().size();
  Command command = Append(session, 1, 0, "a");
  ASSERT_EQ(store.Apply(Index(2), command), CommandResult::kDone);
  EXPECT_GT(store.Encode().size(), size);
  command.kind = Command::Kind::kPut;
  command.value.clear();
  ++command.sequence;
  ASSERT_EQ(store.Apply(Index(3), command), CommandResult::kDone);
  EXPECT_EQ(store.Encode().size(), size);
  command.kind = Command::Kind::kCompareAndSet;
  command.expected = "b";
  ++command.sequence;
  ASSERT_EQ(store.Apply(Index(4), command), CommandResult::kNotEqual);
  EXPECT_EQ(store.Encode().size(), size);
}

TEST(KeyValueStore, RefusesWhatItCannotRead) {
  KeyValueStore store(kSessionTimeoutMs);
  ASSERT_EQ(store.Apply(Index(1), Open(0)), CommandResult::kDone);
  ASSERT_EQ(store.Apply(Index(2), Append(Index(1), 1, 0, "a")), CommandResult::kDone);
  const std::string state = store.Encode();
  const std::string command(EncodeCommand(Append(Index(1), 2, 0, "b")).view());
  for (size_t size = 1; size < state.size(); ++size) {
    EXPECT_EQ(store.Decode(state.substr(0, size)).code(), StatusCode::kCorruption) << size;
  }
  Command decoded;
  for (size_t size = 0; size < command.size(); ++size) {
    EXPECT_EQ(DecodeCommand(command.substr(0, size), &decoded).code(), StatusCode::kMalformed);
  }
  EXPECT_EQ(store.Encode(), state);
  ASSERT_TRUE(DecodeCommand(command, &decoded).ok());
  EXPECT_EQ(decoded, Append(Index(1), 2, 0, "b"));
  // The state of a new group.
  ASSERT_TRUE(store.Decode("").ok());
  EXPECT_EQ(store.Get("key"), "");
}

}  // namespace
}  // namespace raft
