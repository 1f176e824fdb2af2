#include <fcntl.h>
#include <gtest/gtest.h>

#include <vector>

#include "testing/crowd.h"

DECLARE_CALL(close);
DECLARE_CALL(mq_open);
DECLARE_CALL(mq_timedreceive_time64);
DECLARE_CALL(mq_timedsend_time64);
DECLARE_CALL(mq_unlink);

namespace kernel {
namespace {

// It holds one message of one byte.
class PosixQueue : public testing::Test {
 protected:
  PosixQueue() {
    const long attributes[8] = {0, 1, 1};
    queue_ = Call(__kernel_mq_open, "queue", O_RDWR | O_CREAT, 0600, attributes);
    Call(__kernel_mq_unlink, "queue");
  }
  ~PosixQueue() override { Call(__kernel_close, queue_); }

  void Send(int value) const {
    const auto byte = static_cast<char>(value);
    EXPECT_EQ(Call(__kernel_mq_timedsend_time64, queue_, &byte, 1), 0);
  }

  int Receive() const {
    char byte = 0;
    EXPECT_EQ(Call(__kernel_mq_timedreceive_time64, queue_, &byte, 1), 1);
    return byte;
  }

  long queue_;
};

TEST_F(PosixQueue, AMessageWakesOnlyTheOldestReceiver) {
  const Crowd crowd(3, [&](int number) { EXPECT_EQ(Receive(), number); });
  Send(0);
  EXPECT_EQ(crowd.Woken(), std::vector{0});
  Send(1);
  Send(2);
}

TEST_F(PosixQueue, RoomWakesOnlyTheOldestSender) {
  Send(9);
  const Crowd crowd(3, [&](int number) { Send(number); });
  EXPECT_EQ(Receive(), 9);
  EXPECT_EQ(crowd.Woken(), std::vector{0});
  for (int number = 0; number < 3; ++number) EXPECT_EQ(Receive(), number);
}

}  // namespace
}  // namespace kernel
