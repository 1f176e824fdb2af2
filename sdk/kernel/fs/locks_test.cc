#include "fs/locks.h"

#include <fcntl.h>
#include <gtest/gtest.h>

#include <vector>

#include "fs/memory_inode.h"
#include "system_call.h"
#include "testing/crowd.h"

namespace kernel {
namespace {

using Numbers = std::vector<int>;

// An open file that takes locks of its own.
class Locker {
 public:
  explicit Locker(const Ref<Inode>& inode)
      : file_(MakeRef<PathFile>(*MakeRef<Entry>(nullptr, "", inode), O_RDWR)) {}

  ~Locker() { Set(F_UNLCK); }

  long Set(int16_t type, int start = 0, int size = 0) {
    struct flock lock = {};
    lock.l_type = type;
    lock.l_start = start;
    lock.l_len = size;
    Lock();
    const long result = ControlLocks(*file_, F_OFD_SETLKW, ToWord(&lock));
    Unlock();
    return result;
  }

 private:
  Ref<PathFile> file_;
};

class FileLock : public testing::Test {
 protected:
  const Ref<Inode> inode_ = NewMemoryDirectory();
  Locker holder_{inode_};
};

TEST_F(FileLock, AReleaseWakesOnlyTheOldestWriter) {
  Numbers order;
  holder_.Set(F_WRLCK);
  {
    const Crowd crowd(5, [&](int number) {
      Locker(inode_).Set(F_WRLCK);
      order.push_back(number);
    });
    holder_.Set(F_UNLCK);
    EXPECT_EQ(crowd.Woken(), Numbers{0});
  }
  EXPECT_EQ(order, (Numbers{0, 1, 2, 3, 4}));
}

TEST_F(FileLock, AnOlderRequestForALateByteComesBeforeOneForTheWholeFile) {
  Numbers order;
  holder_.Set(F_WRLCK);
  {
    const Crowd crowd(2, [&](int number) {
      Locker(inode_).Set(F_WRLCK, number == 0 ? 5 : 0, number == 0 ? 1 : 0);
      order.push_back(number);
    });
    holder_.Set(F_UNLCK);
  }
  EXPECT_EQ(order, (Numbers{0, 1}));
}

TEST_F(FileLock, AReleaseWakesNoThreadThatWaitsForAnotherFileOrRange) {
  holder_.Set(F_WRLCK, 0, 2);
  const Crowd crowd(3, [&](int) { Locker(inode_).Set(F_WRLCK, 0, 1); });
  Locker(NewMemoryDirectory()).Set(F_WRLCK);
  holder_.Set(F_UNLCK, 1, 1);
  EXPECT_EQ(crowd.Woken(), Numbers{});
  holder_.Set(F_UNLCK);
}

TEST_F(FileLock, ADowngradeWakesAllReadersAndNoWriter) {
  holder_.Set(F_WRLCK);
  const Crowd crowd(4,
                    [&](int number) { Locker(inode_).Set(number % 2 == 0 ? F_WRLCK : F_RDLCK); });
  holder_.Set(F_RDLCK);
  EXPECT_EQ(crowd.Woken(), (Numbers{1, 3}));
  holder_.Set(F_UNLCK);
}

TEST_F(FileLock, AWokenThreadThatIsInterruptedWakesTheNext) {
  holder_.Set(F_WRLCK);
  Crowd crowd(
      2, [&](int number) { EXPECT_EQ(Locker(inode_).Set(F_WRLCK), number == 0 ? kRestart : 0); });
  holder_.Set(F_UNLCK);
  crowd.task(0).interrupted = true;
}

TEST_F(FileLock, AWokenThreadThatMustWaitAgainWakesThoseThatNeedNot) {
  holder_.Set(F_WRLCK);
  const Crowd crowd(2, [&](int number) { Locker(inode_).Set(F_WRLCK, number); });
  holder_.Set(F_UNLCK);
  holder_.Set(F_WRLCK, 0, 1);
  LetOthersRun();
  LetOthersRun();
  EXPECT_FALSE(crowd.ended(0));
  EXPECT_TRUE(crowd.ended(1));
  holder_.Set(F_UNLCK);
}

}  // namespace
}  // namespace kernel
