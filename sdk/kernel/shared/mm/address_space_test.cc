#include "shared/mm/address_space.h"

#include <gtest/gtest.h>

#include <memory>
#include <vector>

#include "host/clock.h"
#include "host/memory.h"
#include "mm/futex_key.h"
#include "shared/testing/process.h"

DECLARE_CALL(mmap_stack);

namespace kernel {
namespace {

using fake::Process;
using fake::state;

constexpr size_t kMebibyte = 1 << 20;
// More than the data, the zeros and the live stack of the fake program.
constexpr size_t kSmall = 100'000;

class AddressSpaceTest : public testing::Test {
 protected:
  explicit AddressSpaceTest(host::ImageId image = 1) : image_(MakeRef<Image>(image)) {}

  void TearDown() override {
    parent_ = nullptr;
    image_ = nullptr;
    EXPECT_EQ(state.instances, 0);
    EXPECT_EQ(state.dropped_images, 1);
    EXPECT_EQ(SwapInUse(), 0);
    state = {};
  }

  // The bytes that are copied or zeroed for a switch from `one` to `other` and back.
  static size_t CostOfSwitches(Process& one, Process& other) {
    other.Run();
    one.Run();
    const size_t before = state.copied_bytes + state.zeroed_bytes;
    other.Run();
    one.Run();
    return state.copied_bytes + state.zeroed_bytes - before;
  }

  static void Touch(Process& process, UserAddress address, size_t size) {
    for (size_t at = 0; at < size; at += kPageSize) process.Store(address + at, 1);
  }

  static FutexKey KeyOf(Process& process, UserAddress address) {
    process.Run();
    return KeyOfFutex(address);
  }

  Ref<Image> image_;
  std::unique_ptr<Process> parent_ = Process::Execute(*image_);
};

TEST_F(AddressSpaceTest, SwapsOnlyWhatExistedBeforeTheFork) {
  const auto child = parent_->Fork();
  ASSERT_EQ(child->space().instance(), parent_->space().instance());
  EXPECT_NE(child->Map(8 * kMebibyte, MAP_PRIVATE), parent_->Map(8 * kMebibyte, MAP_PRIVATE));
  EXPECT_LT(CostOfSwitches(*parent_, *child), 4 * kSmall);
}

TEST_F(AddressSpaceTest, NeverCopiesReservationsOrSharedMemoryWithinAnInstance) {
  parent_->Map(1000 * kMebibyte, MAP_PRIVATE, -1, 0, 0, PROT_NONE);
  parent_->Map(38 * kMebibyte, MAP_SHARED);
  Touch(*parent_, parent_->Map(kMebibyte, MAP_PRIVATE), kMebibyte);
  const auto child = parent_->Fork();
  ASSERT_EQ(child->space().instance(), parent_->space().instance());
  const int file = Process::NewFile(4 * kMebibyte);
  EXPECT_EQ(child->Map(4 * kMebibyte, MAP_SHARED, file),
            parent_->Map(4 * kMebibyte, MAP_SHARED, file));
  child->Call(__kernel_close, file);
  const size_t before = state.copied_bytes;
  child->Call(__kernel_close, file);
  EXPECT_EQ(state.copied_bytes, before) << "a system call compares nothing";
  EXPECT_LT(CostOfSwitches(*parent_, *child), 4 * (kMebibyte + kSmall));
}

TEST_F(AddressSpaceTest, GivesALargeChildAnInstanceAndReusesIt) {
  const UserAddress heap = parent_->Map(2 * kMebibyte, MAP_PRIVATE);
  for (uint32_t round = 1; round < 4; ++round) {
    parent_->Store(heap, round);
    const auto child = parent_->Fork();
    EXPECT_EQ(child->Load(heap), round);
    EXPECT_EQ(CostOfSwitches(*parent_, *child), 0);
  }
  EXPECT_EQ(state.instantiations, 2);
}

TEST_F(AddressSpaceTest, DropsALargeIdleInstance) {
  parent_->Map(kMebibyte, MAP_PRIVATE);
  const auto wait = [] {
    Lock();
    Block(host::Now() + 2 * kSecond, "time to pass");
    Unlock();
  };
  parent_->Fork()->Map(100 * kMebibyte, MAP_PRIVATE, -1, 0, 0, PROT_NONE);
  wait();
  EXPECT_EQ(state.instances, 2);
  parent_->Fork()->Map(100 * kMebibyte, MAP_PRIVATE);
  EXPECT_EQ(state.instantiations, 2);
  wait();
  EXPECT_EQ(state.instances, 1);
}

TEST_F(AddressSpaceTest, SharesInstancesBeyondTheLimit) {
  const UserAddress heap = parent_->Map(kMebibyte, MAP_PRIVATE);
  std::vector<std::unique_ptr<Process>> children;
  for (uint32_t i = 0; i < 40; ++i) children.emplace_back(parent_->Fork())->Store(heap, i);
  EXPECT_EQ(state.instances, 16);
  for (uint32_t i = 0; i < 40; ++i) EXPECT_EQ(children[i]->Load(heap), i);
}

TEST_F(AddressSpaceTest, SharesAnInstanceWhenTheEngineHasNoMore) {
  state.most_instances = 1;
  parent_->Store(fake::kData, 7);
  const auto other = Process::Execute(*image_);
  ASSERT_NE(other, nullptr);
  EXPECT_EQ(other->Load(fake::kData), 0x01010101U * fake::InitialByte(1));
  EXPECT_EQ(parent_->Load(fake::kData), 7);
  EXPECT_EQ(Process::Execute(*MakeRef<Image>(2)), nullptr);
  --state.dropped_images;
}

TEST_F(AddressSpaceTest, ForksInTurnWithoutGrowth) {
  const auto round = [&] { parent_->Fork()->Map(kMebibyte, MAP_PRIVATE); };
  round();
  const size_t size = parent_->Run().space().memory_size();
  const size_t swapped = SwapInUse();
  for (int i = 0; i < 20; ++i) round();
  EXPECT_EQ(parent_->Run().space().memory_size(), size);
  EXPECT_EQ(SwapInUse(), swapped);
  EXPECT_EQ(state.instantiations, 1);
}

TEST_F(AddressSpaceTest, RefusesAForkThatSwapSpaceCannotHold) {
  state.most_instances = 1;
  const Ref<SwapBlock> taken = SwapBlock::Create(1000 * kMebibyte, 0);
  const UserAddress heap = parent_->Map(20 * kMebibyte, MAP_PRIVATE);
  EXPECT_NE(parent_->Fork(), nullptr) << "pages that were never touched do not count";
  Touch(*parent_, heap, 20 * kMebibyte);
  const size_t before = state.copied_bytes;
  EXPECT_EQ(parent_->Fork(), nullptr);
  EXPECT_LT(state.copied_bytes - before, kMebibyte);
}

TEST_F(AddressSpaceTest, SwapsOutOnlyThePagesThatWereTouched) {
  state.most_instances = 1;
  // With little in use, short runs of zeros are copied.
  const Ref<SwapBlock> taken = SwapBlock::Create(100 * kMebibyte, 0);
  const UserAddress heap = parent_->Map(2 * kMebibyte, MAP_PRIVATE);
  const auto place = [&](uint32_t i) { return heap + i * 70'000; };
  for (uint32_t i = 1; i < 15; i += 2) parent_->Store(place(i), i);
  const auto child = parent_->Fork();
  for (uint32_t i = 2; i < 15; i += 2) child->Store(place(i), i);
  for (uint32_t i = 1; i < 15; ++i) {
    EXPECT_EQ(parent_->Load(place(i)), i % 2 == 1 ? i : 0);
    EXPECT_EQ(child->Load(place(i)), i);
    EXPECT_LT(SwapInUse(), 100 * kMebibyte + 2 * kSmall);
  }
}

TEST_F(AddressSpaceTest, GivesAChildOnlyTheLivePartOfAnotherThreadsStack) {
  AddressSpace::Stack stack;
  stack.low = parent_->Call(__kernel_mmap_stack, 0, 8 * kMebibyte);
  stack.top = stack.low + 8 * kMebibyte;
  stack.pointer = stack.top - 1000;
  parent_->space().AddStack(stack);
  Touch(*parent_, stack.low, 8 * kMebibyte);
  parent_->Store(stack.pointer, 7);
  const auto child = parent_->Fork();
  ASSERT_EQ(child->space().instance(), parent_->space().instance());
  EXPECT_EQ(child->Load(stack.pointer), 7);
  EXPECT_LT(CostOfSwitches(*parent_, *child), 4 * kSmall);
}

TEST_F(AddressSpaceTest, ReportsPagesThatWereLostForLackOfSwapSpace) {
  const auto child = parent_->Fork();
  const Ref<SwapBlock> taken[] = {SwapBlock::Create(1020 * kMebibyte, 0),
                                  SwapBlock::Create(1020 * kMebibyte, 0)};
  const UserAddress address = child->Map(10 * kMebibyte, MAP_PRIVATE);
  ASSERT_NE(address, 0);
  Touch(*child, address, 10 * kMebibyte);
  parent_->Run();
  child->space().private_segment().SwapOut({address, address + 10 * kMebibyte});
  EXPECT_FALSE(child->space().Activate());
  EXPECT_TRUE(parent_->space().Activate());
}

TEST_F(AddressSpaceTest, RefusesAddressesWhoseBytesSwapSpaceCannotHold) {
  const auto child = parent_->Fork();
  const Ref<SwapBlock> taken = SwapBlock::Create(1020 * kMebibyte, 0);
  const UserAddress address = child->Map(2100 * kMebibyte, MAP_PRIVATE, -1, 0, 0, PROT_NONE);
  ASSERT_EQ(child->Map(10 * kMebibyte, MAP_PRIVATE | MAP_FIXED, -1, 0, address), address);
  const UserAddress same = parent_->Map(2100 * kMebibyte, MAP_PRIVATE, -1, 0, 0, PROT_NONE);
  ASSERT_EQ(same, address);
  parent_->Call(__kernel_munmap, same, 2100 * kMebibyte);
  Touch(*child, address, 10 * kMebibyte);
  EXPECT_EQ(parent_->Map(2100 * kMebibyte, MAP_PRIVATE, -1, 0, 0, PROT_NONE), 0);
}

TEST_F(AddressSpaceTest, KeepsTheMainStackDeadAfterItsThreadHasEnded) {
  const auto child = parent_->Fork();
  Ref<AddressSpace> space;
  {
    const auto ended = parent_->Fork();
    ended->stack.pointer = fake::kStackTop - 20'000;
    ended->Store(ended->stack.pointer, 5);
    space = &ended->space();
  }
  const size_t before = state.copied_bytes;
  child->Run();
  EXPECT_LT(state.copied_bytes - before, 3 * kSmall);
  uint32_t value = 0;
  EXPECT_EQ(space->Read(&value, fake::kStackTop - 20'000, sizeof value), 0);
  EXPECT_EQ(value, 5);
}

TEST_F(AddressSpaceTest, KeepsManyWindowsOfAFileInPlace) {
  constexpr size_t kWindows = 50;
  const int file = Process::NewFile(kWindows * kPageSize);
  const auto stranger = Process::Execute(*image_);
  const UserAddress whole = stranger->Map(kWindows * kPageSize, MAP_SHARED, file);
  for (uint32_t page = 0; page < kWindows; ++page) {
    parent_->Store(parent_->Map(kPageSize, MAP_SHARED, file, page), page + 1);
  }
  for (uint32_t page = 0; page < kWindows; ++page) {
    EXPECT_EQ(stranger->Load(whole + page * kPageSize), page + 1);
  }
  stranger->Call(__kernel_close, file);
}

TEST_F(AddressSpaceTest, RefusesAddressesOfOtherProcesses) {
  const auto child = parent_->Fork();
  const UserAddress address = child->Map(kPageSize, MAP_PRIVATE);
  const uint32_t value = 1;
  EXPECT_EQ(parent_->space().Write(address, &value, sizeof value), -EFAULT);
  EXPECT_EQ(child->space().Write(address + kPageSize - 2, &value, sizeof value), -EFAULT);
  EXPECT_EQ(child->space().Write(address, &value, sizeof value), 0);
}

TEST_F(AddressSpaceTest, FutexKeysAreEqualExactlyForTheSameMemory) {
  const UserAddress anonymous = parent_->Map(2 * kPageSize, MAP_SHARED);
  const int file = Process::NewFile(2 * kPageSize);
  const auto child = parent_->Fork();
  EXPECT_EQ(KeyOf(*parent_, anonymous + 8), KeyOf(*child, anonymous + 8));
  EXPECT_NE(KeyOf(*parent_, anonymous + 8), KeyOf(*child, anonymous + 4));
  EXPECT_NE(KeyOf(*parent_, fake::kData), KeyOf(*child, fake::kData));
  const auto stranger = Process::Execute(*image_);
  const UserAddress whole = parent_->Map(2 * kPageSize, MAP_SHARED, file);
  const UserAddress second_page = stranger->Map(kPageSize, MAP_SHARED, file, 1);
  EXPECT_EQ(KeyOf(*parent_, whole + kPageSize), KeyOf(*stranger, second_page));
  EXPECT_NE(KeyOf(*parent_, whole), KeyOf(*stranger, second_page));
  child->Call(__kernel_close, file);
}

TEST_F(AddressSpaceTest, MapsAFileWhereItsInstanceHasItWhileAnotherInstanceUsesIt) {
  const int file = Process::NewFile(kPageSize);
  const auto child = parent_->Fork();
  const UserAddress address = parent_->Map(kPageSize, MAP_SHARED, file);
  const auto stranger = Process::Execute(*image_);
  stranger->Store(stranger->Map(kPageSize, MAP_SHARED, file), 3);
  EXPECT_EQ(child->Map(kPageSize, MAP_SHARED, file), address);
  EXPECT_EQ(child->Load(address), 3);
  child->Call(__kernel_close, file);
}

TEST_F(AddressSpaceTest, ReadersOfALargeFileInOtherInstancesCostNothingAtASwitch) {
  const int file = Process::NewFile(kMebibyte);
  const auto reader = Process::Execute(*image_);
  parent_->Map(kMebibyte, MAP_SHARED, file, 0, 0, PROT_READ);
  const UserAddress address = reader->Map(kMebibyte, MAP_SHARED, file, 0, 0, PROT_READ);
  parent_->Store(fake::kData, 9);
  EXPECT_EQ(parent_->Call(__kernel_pwrite64, file, fake::kData, 4, 5000, 0), 4);
  EXPECT_EQ(reader->Load(address + 5000), 9);
  EXPECT_EQ(CostOfSwitches(*parent_, *reader), 0);
  reader->Call(__kernel_close, file);
}

class WriteBarriersTest : public AddressSpaceTest {
 protected:
  WriteBarriersTest() : AddressSpaceTest(fake::kImageWithBarriers) {}

  // The card tables of both processes' memory, twice.
  static constexpr size_t ScansOf(size_t size) { return 4 * size / kCardSize; }
  // The live stacks, and the cards at the edges of pieces.
  static constexpr size_t kFixedCost = 20'000;
};

TEST_F(WriteBarriersTest, SwapsOnlyTheCardsThatDiffer) {
  parent_->Map(8 * kMebibyte, MAP_SHARED);
  const UserAddress heap = parent_->Map(4 * kMebibyte, MAP_PRIVATE);
  Touch(*parent_, heap, 4 * kMebibyte);
  const auto child = parent_->Fork();
  ASSERT_EQ(child->space().instance(), parent_->space().instance());
  for (uint32_t i = 0; i < 10; ++i) child->Store(heap + i * 100 * kPageSize, 2);
  const uint32_t value = 3;
  ASSERT_EQ(parent_->space().Write(heap + kPageSize, &value, sizeof value), 0);
  EXPECT_LT(CostOfSwitches(*parent_, *child), ScansOf(4 * kMebibyte) + 22 * kCardSize + kFixedCost);
  EXPECT_EQ(parent_->Load(heap), 1);
  EXPECT_EQ(child->Load(heap), 2);
  EXPECT_EQ(parent_->Load(heap + kPageSize), 3);
  EXPECT_EQ(child->Load(heap + kPageSize), 1);
}

TEST_F(WriteBarriersTest, StopsSwappingCardsThatBothHaveChangedInTheSameWay) {
  parent_->Map(8 * kMebibyte, MAP_SHARED);
  const UserAddress heap = parent_->Map(kMebibyte, MAP_PRIVATE);
  const auto child = parent_->Fork();
  Touch(*parent_, heap, kMebibyte);
  Touch(*child, heap, kMebibyte);
  child->Store(heap, 2);
  for (int i = 0; i < 20; ++i) CostOfSwitches(*parent_, *child);
  EXPECT_LT(CostOfSwitches(*parent_, *child), ScansOf(kMebibyte) + kFixedCost);
  parent_->Store(heap + kPageSize, 3);
  EXPECT_EQ(child->Load(heap), 2);
  EXPECT_EQ(child->Load(heap + kPageSize), 1);
  EXPECT_EQ(parent_->Load(heap), 1);
}

TEST_F(WriteBarriersTest, MovesOnlyTheChangedCardsOfSharedMemory) {
  const UserAddress shared = parent_->Map(20 * kMebibyte, MAP_SHARED);
  Touch(*parent_, shared, kMebibyte);
  parent_->Map(16 * kMebibyte, MAP_PRIVATE);
  const auto child = parent_->Fork();
  ASSERT_NE(child->space().instance(), parent_->space().instance());
  CostOfSwitches(*parent_, *child);
  const size_t before = state.copied_bytes;
  child->Store(shared + 10 * kMebibyte, 2);
  EXPECT_EQ(parent_->Load(shared + 10 * kMebibyte), 2);
  EXPECT_LT(state.copied_bytes - before, ScansOf(20 * kMebibyte) + kFixedCost);
  EXPECT_EQ(child->Load(shared), 1);
}

TEST_F(WriteBarriersTest, KeepsOneCopyOfWhatManyChildrenHaveInherited) {
  parent_->Map(8 * kMebibyte, MAP_SHARED);
  const UserAddress heap = parent_->Map(2 * kMebibyte, MAP_PRIVATE);
  for (size_t at = 0; at < 2 * kMebibyte; at += kCardSize) parent_->Store(heap + at, 1);
  std::vector<std::unique_ptr<Process>> children;
  for (uint32_t i = 0; i < 100; ++i) children.emplace_back(parent_->Fork())->Store(heap, i);
  for (uint32_t i = 0; i < 100; ++i) EXPECT_EQ(children[i]->Load(heap), i);
  EXPECT_LT(SwapInUse(), 3 * kMebibyte);
  children.clear();
  parent_->Call(__kernel_munmap, heap, 2 * kMebibyte);
  EXPECT_LT(SwapInUse(), kMebibyte / 4);
}

TEST_F(WriteBarriersTest, LosesNoMarksWhenSwapSpaceRunsOut) {
  state.most_instances = 1;
  const UserAddress heap = parent_->Map(4 * kMebibyte, MAP_PRIVATE);
  const auto child = parent_->Fork();
  for (size_t at = 0; at < 4 * kMebibyte; at += kCardSize) child->Store(heap + at, 1);
  const Ref<SwapBlock> taken[] = {SwapBlock::Create(1023 * kMebibyte, 0),
                                  SwapBlock::Create(1023 * kMebibyte, 0)};
  for (size_t at = 0; at < 4 * kMebibyte; at += kCardSize) ASSERT_EQ(parent_->Load(heap + at), 0);
  EXPECT_TRUE(child->space().private_segment().lost());
}

}  // namespace
}  // namespace kernel
