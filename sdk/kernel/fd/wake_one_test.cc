// Counts the threads that one event wakes, for each call that waits in a WaitLine.

#include <gtest/gtest.h>
#include <sys/eventfd.h>
#include <sys/socket.h>
#include <sys/un.h>

#include <algorithm>
#include <list>
#include <vector>

#include "net/families.h"
#include "net/unix_socket.h"
#include "testing/calls.h"

DECLARE_CALL(accept4);
DECLARE_CALL(bind);
DECLARE_CALL(close_range);
DECLARE_CALL(connect);
DECLARE_CALL(eventfd2);
DECLARE_CALL(listen);
DECLARE_CALL(pipe2);
DECLARE_CALL(read);
DECLARE_CALL(write);

namespace kernel {
namespace {

class WakeOne : public testing::Test {
 protected:
  ~WakeOne() override { Call(__kernel_close_range, first_descriptor_, UINT32_MAX); }

  // `wake` lets one call of `wait` return.
  static void Check(const std::function<void()>& wait, const std::function<void()>& wake) {
    constexpr int kThreads = 5;
    std::list<TestThread> threads;
    for (int i = 0; i < kThreads; ++i) threads.emplace_back(wait);
    wake();
    EXPECT_EQ(std::ranges::count_if(threads, &TestThread::blocked), kThreads - 1);
    // The threads end only if no wake-up of this burst is lost.
    LetOthersRun();
    for (int i = 1; i < kThreads; ++i) wake();
  }

  static void CheckReaders(long input, long output) {
    uint64_t word = 1;
    Check([&] { EXPECT_EQ(Call(__kernel_read, input, &word, 8), 8); },
          [&] { EXPECT_EQ(Call(__kernel_write, output, &word, 8), 8); });
  }

  static long NewSocket(int type) {
    Ref<Socket> socket;
    CreateUnixSocket(type, 0, socket);
    return InstallSocket(socket, 0);
  }

  static long Bind(int type) {
    const long socket = NewSocket(type);
    EXPECT_EQ(Call(__kernel_bind, socket, &kAddress, sizeof kAddress), 0);
    return socket;
  }

  static long Connect(int type = SOCK_STREAM) {
    const long socket = NewSocket(type);
    EXPECT_EQ(Call(__kernel_connect, socket, &kAddress, sizeof kAddress), 0);
    return socket;
  }

  static long Listen(int backlog) {
    const long listener = Bind(SOCK_STREAM);
    EXPECT_EQ(Call(__kernel_listen, listener, backlog), 0);
    return listener;
  }

  static constexpr sockaddr_un kAddress = {AF_UNIX, "\0wake"};
  const long first_descriptor_ = Call(__kernel_eventfd2, 0, 0);
};

TEST_F(WakeOne, Accept) {
  const long listener = Listen(10);
  Check([&] { EXPECT_GE(Call(__kernel_accept4, listener), 0); }, [] { Connect(); });
}

TEST_F(WakeOne, ConnectToAFullBacklog) {
  const long listener = Listen(0);
  Connect();
  Check([] { Connect(); }, [&] { EXPECT_GE(Call(__kernel_accept4, listener), 0); });
}

TEST_F(WakeOne, ConnectsInTheOrderOfArrival) {
  const long listener = Listen(0);
  Connect();
  std::vector<int> order;
  std::list<TestThread> threads;
  for (int i = 0; i < 4; ++i) {
    threads.emplace_back([&order, i] {
      Connect();
      order.push_back(i);
    });
  }
  for (int i = 0; i < 4; ++i) {
    EXPECT_GE(Call(__kernel_accept4, listener), 0);
    LetOthersRun();
  }
  EXPECT_EQ(order, (std::vector{0, 1, 2, 3}));
}

TEST_F(WakeOne, ReadAConnection) {
  const long listener = Listen(0);
  const long client = Connect();
  CheckReaders(Call(__kernel_accept4, listener), client);
}

TEST_F(WakeOne, ReadDatagrams) {
  const long receiver = Bind(SOCK_DGRAM);
  CheckReaders(receiver, Connect(SOCK_DGRAM));
}

TEST_F(WakeOne, ReadAnEventFd) {
  const long counter = Call(__kernel_eventfd2, 0, EFD_SEMAPHORE);
  CheckReaders(counter, counter);
}

TEST_F(WakeOne, ReadAPipe) {
  int ends[2];
  ASSERT_EQ(Call(__kernel_pipe2, ends, 0), 0);
  CheckReaders(ends[0], ends[1]);
}

TEST_F(WakeOne, WriteToAFullPipe) {
  int ends[2];
  ASSERT_EQ(Call(__kernel_pipe2, ends, 0), 0);
  char page[4096] = {};
  const auto write = [&] { EXPECT_EQ(Call(__kernel_write, ends[1], page, 4096), 4096); };
  for (int i = 0; i < 16; ++i) write();
  Check(write, [&] { EXPECT_EQ(Call(__kernel_read, ends[0], page, 4096), 4096); });
}

}  // namespace
}  // namespace kernel
