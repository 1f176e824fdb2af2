#include "raft-wasm/backup/backup_file.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>

#include "raft-storage/checked_block.h"
#include "raft-storage/testing/simulated_disk.h"

namespace raftd::backup {
namespace {

class BackupFile : public testing::Test {
 protected:
  static constexpr Header kHeader = {{raft::Term(3), raft::Index(17)}, 1'700'000'000'000};

  static std::string Encode(std::initializer_list<std::string_view> pieces) {
    std::string bytes;
    Encoder encoder;
    encoder.Begin(kHeader, &bytes);
    for (const std::string_view piece : pieces) encoder.Add(piece, &bytes);
    encoder.End(&bytes);
    return bytes;
  }

  // The sentence with which the bytes are refused; empty if they are not.
  std::string Open(const std::string& bytes) {
    EXPECT_TRUE(raft::WriteFileAtomically(&disk_, "d", "file", bytes, nullptr).ok());
    return Reader::Open(&disk_, "d/file", &reader_).message();
  }

  std::string State() {
    std::string state;
    for (std::string chunk; reader_->Read(&chunk).ok() && !chunk.empty();) state += chunk;
    return state;
  }

  raft::SimulatedDisk disk_;
  std::unique_ptr<Reader> reader_;
};

TEST_F(BackupFile, ReturnsWhatWasWritten) {
  const std::string large(200'000, 'x');
  ASSERT_EQ(Open(Encode({"first", "", large, "last"})), "");
  EXPECT_EQ(reader_->header().position, kHeader.position);
  EXPECT_EQ(TimeText(reader_->header().time_ms), "2023-11-14 22:13:20 UTC");
  EXPECT_EQ(State(), "first" + large + "last");
}

// Users keep such files. Never change these bytes.
TEST_F(BackupFile, Version1StaysReadable) {
  constexpr char kBytes[] =
      "RAFTBK1\n"
      "\x03\x00\x00\x00\x00\x00\x00\x00\x11\x00\x00\x00\x00\x00\x00\x00"
      "\x00\x68\xe5\xcf\x8b\x01\x00\x00\xbb\x65\x89\xbb\x00\x00\x00\x00"
      "\x05\x00\x00\x00\x28\xe1\x3e\x8bstate"
      "\x00\x00\x00\x00\x10\xb2\xab\xce";
  ASSERT_EQ(Open(std::string(kBytes, sizeof kBytes - 1)), "");
  EXPECT_EQ(reader_->header().position, kHeader.position);
  EXPECT_EQ(reader_->header().time_ms, kHeader.time_ms);
  EXPECT_EQ(State(), "state");
}

TEST_F(BackupFile, RefusesEveryTruncation) {
  const std::string bytes = Encode({"first", "second"});
  for (size_t size = 0; size < bytes.size(); ++size) {
    EXPECT_EQ(Open(bytes.substr(0, size)), "d/file is damaged: it is truncated; use another backup")
        << size;
  }
}

TEST_F(BackupFile, RefusesEveryFlippedBit) {
  const std::string bytes = Encode({"first", "second"});
  for (size_t bit = 0; bit < 8 * bytes.size(); ++bit) {
    std::string damaged = bytes;
    damaged[bit / 8] = static_cast<char>(damaged[bit / 8] ^ 1 << bit % 8);
    EXPECT_TRUE(Open(damaged).starts_with("d/file is damaged")) << bit;
  }
}

TEST_F(BackupFile, RefusesTrailingBytesAndMovedChunks) {
  const std::string bytes = Encode({"one", "two"});
  EXPECT_NE(Open(bytes + '\0').find("other bytes follow its end"), std::string::npos);
  const std::string header = bytes.substr(0, 40);
  const std::string one = bytes.substr(40, 11);
  const std::string two = bytes.substr(51, 11);
  const std::string end = bytes.substr(62);
  EXPECT_EQ(Open(header + one + two + end), "");
  EXPECT_NE(Open(header + two + one + end), "");
  EXPECT_NE(Open(header + one + end), "");
  EXPECT_NE(Open(raft::EncodeCheckedBlock("RAFTBK1\n", {3, 18, 0}) + one + two + end), "");
}

TEST_F(BackupFile, AsksForAnUpgradeAtANewerVersion) {
  EXPECT_NE(Open(raft::EncodeCheckedBlock("RAFTBK2\n", {1, 2, 3, 4})).find("newer version"),
            std::string::npos);
}

}  // namespace
}  // namespace raftd::backup
