// A streamed snapshot arrives whole and unmixed, or not at all.
#include "raft-storage/snapshot_stream.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>

#include "raft-storage/testing/simulated_disk.h"
#include "raft-storage/testing/workload.h"

namespace raft {
namespace {

class SnapshotStream : public testing::Test {
 protected:
  void SetUp() override {
    ASSERT_TRUE(Open(&disk_, &storage_).ok());
    receiver_ = std::make_unique<SnapshotReceiver>(storage_.get());
  }
  static Message Piece(uint64_t term, uint64_t offset, const std::string& data) {
    Message piece;
    piece.type = MessageType::kSnap;
    piece.term = Term(term);
    piece.offset = offset;
    piece.snapshot =
        std::make_shared<Snapshot>(Snapshot{Index(5), Term(1), kMembership, Bytes(data)});
    return piece;
  }
  Status Take(uint64_t term, uint64_t offset, const std::string& data) {
    Message answer;
    return receiver_->Take(Piece(term, offset, data), &answer, &complete_);
  }
  std::string Durable() {
    const auto rest = disk_.AfterPowerLoss({});
    std::unique_ptr<SnapshotReader> reader;
    std::string state;
    Status status = SnapshotReader::Open(rest.get(), "d", Index(5), &reader);
    if (status.ok()) status = ReadWholeState(reader.get(), &state);
    return status.ok() ? state : status.message();
  }

  SimulatedDisk disk_;
  StorageRef storage_;
  std::unique_ptr<SnapshotReceiver> receiver_;
  bool complete_ = false;
};

TEST_F(SnapshotStream, DoesNotMixThePiecesOfTwoLeaders) {
  ASSERT_TRUE(Take(1, 0, "a").ok());
  ASSERT_TRUE(Take(2, 0, "x").ok());
  ASSERT_TRUE(Take(1, 1, "b").ok());
  ASSERT_TRUE(Take(3, 1, "c").ok());
  ASSERT_TRUE(Take(2, 1, "y").ok());
  ASSERT_TRUE(Take(2, 2, "").ok());
  EXPECT_EQ(Durable(), "xy");
}

TEST_F(SnapshotStream, PutsPiecesInOrderThatOvertakeOrOverlap) {
  ASSERT_TRUE(Take(1, 0, "a").ok());
  ASSERT_TRUE(Take(1, 4, "ef").ok());
  ASSERT_TRUE(Take(1, 6, "").ok());
  ASSERT_TRUE(Take(1, 1, "b").ok());
  ASSERT_TRUE(Take(1, 1, "bcde").ok());
  ASSERT_FALSE(complete_);
  ASSERT_TRUE(Take(1, 6, "").ok());
  EXPECT_EQ(Durable(), "abcdef");
}

TEST_F(SnapshotStream, IsCompleteOnlyIfEveryWriteSucceeded) {
  const std::string large(70'000, 'x');
  for (uint64_t operation = 0; !complete_; ++operation) {
    const uint64_t failing = disk_.operations() + operation;
    disk_.FailAt(failing, Fault::kNoSpace);
    int errors = 0;
    for (const auto& [offset, data] : {std::pair<uint64_t, std::string>{0, "a"},
                                       {1, large},
                                       {1, large},
                                       {1 + large.size(), ""}}) {
      if (!Take(1, offset, data).ok()) ++errors;
    }
    ASSERT_EQ(complete_, disk_.operations() <= failing) << operation;
    ASSERT_EQ(errors, complete_ ? 0 : 1) << operation;
  }
  EXPECT_TRUE(Durable() == "a" + large);
}

TEST_F(SnapshotStream, SendsNoOtherSnapshotThanItAnnounces) {
  ASSERT_TRUE(storage_->Save(std::nullopt, {}, Snap(1, 6)).ok());
  Message piece;
  EXPECT_EQ(SnapshotSender(Piece(1, 0, ""), 4, storage_.get()).Next(&piece).code(),
            StatusCode::kSnapshotOutOfDate);
}

TEST_F(SnapshotStream, SkipsNothingForAWrongAnswer) {
  ASSERT_TRUE(storage_->Save(std::nullopt, {}, Snap(1, 5)).ok());
  SnapshotSender sender(Piece(2, 0, ""), 4, storage_.get());
  Message piece;
  ASSERT_TRUE(sender.Next(&piece).ok());
  const auto accepts = [&](uint64_t term, uint64_t index) {
    Message answer;
    answer.term = Term(term);
    answer.index = Index(index);
    answer.offset = 1000;
    sender.Take(answer);
    return sender.IsDue();
  };
  EXPECT_FALSE(accepts(1, 5));
  EXPECT_FALSE(accepts(2, 4));
  ASSERT_TRUE(accepts(2, 5));
  EXPECT_EQ(sender.Next(&piece).code(), StatusCode::kMalformed);
}

}  // namespace
}  // namespace raft
