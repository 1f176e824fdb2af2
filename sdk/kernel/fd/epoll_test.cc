#include <gtest/gtest.h>
#include <sys/epoll.h>

#include <vector>

#include "testing/calls.h"
#include "testing/event_file.h"

DECLARE_CALL(close);
DECLARE_CALL(close_range);
DECLARE_CALL(dup);
DECLARE_CALL(epoll_create1);
DECLARE_CALL(epoll_ctl);
DECLARE_CALL(epoll_pwait);

namespace kernel {
namespace {

using Numbers = std::vector<int>;

class Epoll : public testing::Test {
 protected:
  ~Epoll() override { Call(__kernel_close_range, instance_, UINT32_MAX); }

  static int Create() { return static_cast<int>(Call(__kernel_epoll_create1)); }

  static long Control(int instance, int operation, int descriptor, Events events) {
    epoll_event event{events, {.fd = descriptor}};
    return Call(__kernel_epoll_ctl, instance, operation, descriptor, &event);
  }

  int Watch(Events events) {
    const int descriptor = EventFile::Open();
    EXPECT_EQ(Control(instance_, EPOLL_CTL_ADD, descriptor, events), 0);
    return descriptor;
  }

  Numbers Wait(int most = 8, int milliseconds = 0) const {
    epoll_event events[8];
    const long count = Call(__kernel_epoll_pwait, instance_, events, most, milliseconds);
    EXPECT_GE(count, 0);
    Numbers ready;
    for (long i = 0; i < count; ++i) ready.push_back(int{events[i].data.fd});
    return ready;
  }

  const int instance_ = Create();
};

TEST_F(Epoll, AsksOnlyFilesThatHaveNotifiedIt) {
  for (int i = 0; i < 1000; ++i) Watch(EPOLLIN);
  const int busy = Watch(EPOLLIN);
  EventFile::times_asked = 0;
  EventFile::Of(busy).Set(POLLIN);
  EXPECT_EQ(Wait(), Numbers{busy});
  EXPECT_EQ(EventFile::times_asked, 1);
}

TEST_F(Epoll, ReportsLevelsEachTimeAndEdgesOnce) {
  const int level = Watch(EPOLLIN);
  const int edge = Watch(EPOLLIN | EPOLLET);
  const int once = Watch(EPOLLIN | EPOLLONESHOT);
  for (const int descriptor : {level, edge, once}) EventFile::Of(descriptor).Set(POLLIN);
  EXPECT_EQ(Wait(), (Numbers{level, edge, once}));
  EXPECT_EQ(Wait(), Numbers{level});
  EventFile::Of(level).Set(0);
  for (const int descriptor : {edge, once}) EventFile::Of(descriptor).Set(POLLIN | POLLHUP);
  EXPECT_EQ(Wait(), Numbers{edge});
  EXPECT_EQ(Control(instance_, EPOLL_CTL_MOD, once, EPOLLIN), 0);
  EXPECT_EQ(Wait(), Numbers{once});
}

TEST_F(Epoll, TakesTurnsWhenMoreAreReadyThanFit) {
  const Numbers files = {Watch(EPOLLIN), Watch(EPOLLIN), Watch(EPOLLIN)};
  for (const int descriptor : files) EventFile::Of(descriptor).Set(POLLIN);
  EXPECT_EQ(Wait(2), (Numbers{files[0], files[1]}));
  EXPECT_EQ(Wait(2), (Numbers{files[2], files[0]}));
}

TEST_F(Epoll, WatchesAFileUntilItsLastDescriptorIsClosed) {
  const int descriptor = Watch(EPOLLIN);
  EventFile::Of(descriptor).Set(POLLIN);
  const long duplicate = Call(__kernel_dup, descriptor);
  Call(__kernel_close, descriptor);
  EXPECT_EQ(Wait(), Numbers{descriptor});
  Call(__kernel_close, duplicate);
  EXPECT_EQ(Wait(), Numbers{});
}

TEST_F(Epoll, NestsButRefusesCycles) {
  const int inner = Create();
  const int descriptor = EventFile::Open();
  EXPECT_EQ(Control(inner, EPOLL_CTL_ADD, descriptor, EPOLLIN), 0);
  EXPECT_EQ(Control(instance_, EPOLL_CTL_ADD, inner, EPOLLIN), 0);
  EXPECT_EQ(Control(inner, EPOLL_CTL_ADD, instance_, EPOLLIN), -ELOOP);
  EXPECT_EQ(Wait(), Numbers{});
  EventFile::Of(descriptor).Set(POLLIN);
  EXPECT_EQ(Wait(), Numbers{inner});
  EventFile::Of(descriptor).Set(0);
  EXPECT_EQ(Wait(), Numbers{});
}

TEST_F(Epoll, PassesOnALevelToEveryThreadThatWaits) {
  const int descriptor = Watch(EPOLLIN);
  const auto wait = [&] { EXPECT_EQ(Wait(1, -1), Numbers{descriptor}); };
  const TestThread one(wait);
  const TestThread other(wait);
  EXPECT_FALSE(one.ended() || other.ended());
  EventFile::Of(descriptor).Set(POLLIN);
}

TEST_F(Epoll, AnExclusiveEventGoesToAnotherInstanceWhenItsItemIsRemoved) {
  const int descriptor = EventFile::Open();
  const int first = Create();
  for (const int instance : {first, instance_}) {
    ASSERT_EQ(Control(instance, EPOLL_CTL_ADD, descriptor, EPOLLIN | EPOLLEXCLUSIVE), 0);
  }
  const TestThread leaving([&] {
    epoll_event event;
    Call(__kernel_epoll_pwait, first, &event, 1, -1);
    Call(__kernel_close, first);
  });
  const TestThread staying([&] { EXPECT_EQ(Wait(1, 1000), Numbers{descriptor}); });
  EventFile::Of(descriptor).Set(POLLIN);
  EXPECT_TRUE(staying.blocked());
}

}  // namespace
}  // namespace kernel
