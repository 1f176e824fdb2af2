#include <gtest/gtest.h>
#include <sys/ipc.h>

#include <cerrno>
#include <cstdint>
#include <vector>

#include "testing/crowd.h"

DECLARE_CALL(msgctl);
DECLARE_CALL(msgget);
DECLARE_CALL(msgrcv);
DECLARE_CALL(msgsnd);

namespace kernel {
namespace {

TEST(SystemVQueue, AMessageWakesReceiversOnlyUntilOneCanTakeIt) {
  struct Message {
    int32_t type;
    char text;
  };
  const long id = Call(__kernel_msgget, IPC_PRIVATE, 0600);
  // The first wants another type, and the second has no room.
  const Crowd crowd(4, [&](int number) {
    const long results[] = {-EIDRM, -E2BIG, 1, -EIDRM};
    Message message{};
    EXPECT_EQ(Call(__kernel_msgrcv, id, &message, number == 1 ? 0 : 1, number == 0 ? 5 : 0),
              results[number]);
  });
  const Message message{1, 'x'};
  EXPECT_EQ(Call(__kernel_msgsnd, id, &message, 1), 0);
  EXPECT_EQ(crowd.Woken(), (std::vector{1, 2}));
  Call(__kernel_msgctl, id, IPC_RMID);
}

}  // namespace
}  // namespace kernel
