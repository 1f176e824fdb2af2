// The calls that wake one of many threads, or find one of many descriptors. See works.h.

#include <fcntl.h>
#include <netinet/in.h>
#include <pthread.h>
#include <semaphore.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <condition_variable>
#include <csignal>
#include <cstddef>
#include <functional>
#include <mutex>
#include <vector>

#include "works.h"

namespace {

using bench::Report;

class Semaphore {
 public:
  Semaphore() { MUST(sem_init(&semaphore_, 0, 0) == 0); }
  void Post() { MUST(sem_post(&semaphore_) == 0); }
  void Wait() { MUST(sem_wait(&semaphore_) == 0); }
  bool TryWait() { return sem_trywait(&semaphore_) == 0; }

 private:
  sem_t semaphore_;
};

// A woken thread posts this, so that each operation is complete before the next begins.
Semaphore done;

pthread_t StartThread(std::function<void()> body) {
  pthread_attr_t attributes;
  pthread_attr_init(&attributes);
  pthread_attr_setstacksize(&attributes, 128 << 10);
  const auto run = [](void* argument) -> void* {
    auto* const function = static_cast<std::function<void()>*>(argument);
    (*function)();
    delete function;
    return nullptr;
  };
  pthread_t thread;
  MUST(pthread_create(&thread, &attributes, run, new auto(std::move(body))) == 0);
  return thread;
}

// Starts threads that repeat `step` with their own number, and gives them time to block.
void StartLoops(int count, const std::function<void(int)>& step) {
  for (int i = 0; i < count; i++) {
    StartThread([=] {
      for (done.Post();;) step(i);
    });
    done.Wait();
  }
  usleep(10'000);
}

// Times `wake`, which lets one of `count` threads return from `wait`.
void WakeOneOf(int count, const std::function<void(int)>& wait, const std::function<void()>& wake) {
  StartLoops(count, [=](int i) {
    wait(i);
    done.Post();
  });
  Report([&](uint64_t) {
    wake();
    done.Wait();
  });
}

// Times `take`, which makes room for one of `count` threads that are blocked in `put`.
void FillAndWake(int count, const std::function<void()>& put, const std::function<void()>& take) {
  static Semaphore has_put;
  StartLoops(count, [=](int) {
    put();
    has_put.Post();
  });
  while (has_put.TryWait()) continue;
  Report([&](uint64_t) {
    take();
    has_put.Wait();
  });
}

// Eight bytes, which an eventfd takes too.
void Put(int descriptor) {
  const uint64_t one = 1;
  MUST(write(descriptor, &one, sizeof one) == sizeof one);
}

bool TryTake(int descriptor) {
  uint64_t value;
  return read(descriptor, &value, sizeof value) == sizeof value;
}

void Take(int descriptor) { MUST(TryTake(descriptor)); }

int Checked(int descriptor) {
  MUST(descriptor >= 0);
  return descriptor;
}

struct Pair {
  int near;
  int far;
};

Pair Pipe() {
  int ends[2];
  MUST(pipe(ends) == 0);
  return {ends[1], ends[0]};
}

Pair UnixPair(int type) {
  int ends[2];
  MUST(socketpair(AF_UNIX, type, 0, ends) == 0);
  return {ends[0], ends[1]};
}

// A socket with a free port of the loopback address, or a free abstract name. A stream listens.
class Server {
 public:
  Server(int family, int type) : descriptor_(Checked(socket(family, type, 0))) {
    address_.sin_family = static_cast<sa_family_t>(family);
    address_.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    MUST(bind(descriptor_, address(), family == AF_UNIX ? sizeof(sa_family_t) : size_) == 0);
    MUST(getsockname(descriptor_, address(), &size_) == 0);
    if (type != SOCK_DGRAM) MUST(listen(descriptor_, 128) == 0);
  }

  int descriptor() const { return descriptor_; }
  int Accept() const { return Checked(accept(descriptor_, nullptr, nullptr)); }

  int Connect(int type = SOCK_STREAM) {
    const int client = Checked(socket(address_.sin_family, type, 0));
    MUST(connect(client, address(), size_) == 0);
    return client;
  }

  Pair Connection() { return {Connect(), Accept()}; }

 private:
  sockaddr* address() { return reinterpret_cast<sockaddr*>(&address_); }

  int descriptor_;
  sockaddr_in address_{};
  socklen_t size_ = sizeof address_;
};

// A reset leaves no port in TIME_WAIT.
void Reset(int connection) {
  const linger none = {1, 0};
  MUST(setsockopt(connection, SOL_SOCKET, SO_LINGER, &none, sizeof none) == 0);
  close(connection);
}

void ReportConnections(Server& server) {
  Report([&](uint64_t) {
    const int client = server.Connect();
    Take(client);
    Reset(client);
  });
}

void Greet(int connection) {
  Put(connection);
  close(connection);
}

int Watch(int epoll, int descriptor, uint32_t events = EPOLLIN) {
  epoll_event event = {events, {.fd = descriptor}};
  MUST(epoll_ctl(epoll, EPOLL_CTL_ADD, descriptor, &event) == 0);
  return epoll;
}

int NewEpoll() { return Checked(epoll_create1(0)); }

int AwaitEvent(int epoll) {
  epoll_event event;
  MUST(epoll_wait(epoll, &event, 1, -1) == 1);
  return event.data.fd;
}

template <int kFamily>
void AcceptInThreads(int size) {
  Server server(kFamily, SOCK_STREAM);
  StartLoops(size, [&](int) { Greet(server.Accept()); });
  ReportConnections(server);
}

void AcceptInProcesses(int size) {
  Server server(AF_INET, SOCK_STREAM);
  std::vector<pid_t> children(size);
  const Pair started = Pipe();
  for (pid_t& child : children) {
    child = Checked(fork());
    if (child == 0) {
      alarm(60);  // in case the parent fails
      for (Put(started.near);;) Greet(server.Accept());
    }
    Take(started.far);
  }
  ReportConnections(server);
  for (const pid_t child : children) MUST(kill(child, SIGKILL) == 0 && wait(nullptr) > 0);
}

void ConnectToFullBacklog(int size) {
  Server server(AF_UNIX, SOCK_STREAM);
  MUST(listen(server.descriptor(), 1) == 0);
  FillAndWake(size, [&] { close(server.Connect()); }, [&] { close(server.Accept()); });
}

void AcceptAfterExclusiveEpoll(int size) {
  Server server(AF_INET, SOCK_STREAM | SOCK_NONBLOCK);
  std::vector<int> epolls(size);
  for (int& epoll : epolls)
    epoll = Watch(NewEpoll(), server.descriptor(), EPOLLIN | EPOLLEXCLUSIVE);
  StartLoops(size, [&](int i) {
    AwaitEvent(epolls[i]);
    const int connection = accept(server.descriptor(), nullptr, nullptr);
    if (connection >= 0) Greet(connection);
  });
  ReportConnections(server);
}

void ReadInThreads(int size, Pair pair) {
  WakeOneOf(size, [=](int) { Take(pair.far); }, [=] { Put(pair.near); });
}

void ReadTcp(int size) { ReadInThreads(size, Server(AF_INET, SOCK_STREAM).Connection()); }
void ReadUnixStream(int size) { ReadInThreads(size, UnixPair(SOCK_STREAM)); }
void ReadPipe(int size) { ReadInThreads(size, Pipe()); }

template <int kFamily>
void ReadDatagrams(int size) {
  Server server(kFamily, SOCK_DGRAM);
  ReadInThreads(size, {server.Connect(SOCK_DGRAM), server.descriptor()});
}

void ReadEventFd(int size) {
  const int counter = Checked(eventfd(0, EFD_SEMAPHORE));
  ReadInThreads(size, {counter, counter});
}

void WritePipe(int size) {
  static std::array<char, 4096> page;
  const Pair pair = Pipe();
  FillAndWake(
      size, [=] { MUST(write(pair.near, page.data(), page.size()) == std::ssize(page)); },
      [=] {
        std::array<char, page.size()> copy;
        MUST(read(pair.far, copy.data(), copy.size()) == std::ssize(copy));
      });
}

void WaitOnOneEpoll(int size) {
  const int counter = Checked(eventfd(0, EFD_NONBLOCK));
  const int epoll = Watch(NewEpoll(), counter, EPOLLIN | EPOLLET);
  WakeOneOf(
      size,
      [=](int) {
        while (!TryTake(AwaitEvent(epoll))) continue;
      },
      [=] { Put(counter); });
}

void PostSemaphore(int size) {
  Semaphore work;
  WakeOneOf(size, [&](int) { work.Wait(); }, [&] { work.Post(); });
}

void SignalCondition(int size) {
  // Destroying a condition variable would wait for its waiters.
  auto& condition = *new std::condition_variable;
  std::mutex mutex;
  bool has_work = false;
  const auto wait = [&](int) {
    std::unique_lock lock(mutex);
    condition.wait(lock, [&] { return has_work; });
    has_work = false;
  };
  WakeOneOf(size, wait, [&] {
    const std::lock_guard lock(mutex);
    has_work = true;
    condition.notify_one();
  });
}

// The holder blocks, so that all the other threads queue up.
void HandOverMutex(int size) {
  static std::mutex mutex;
  static Semaphore may_unlock;
  const auto wait = [](int) {
    const std::lock_guard lock(mutex);
    may_unlock.Wait();
  };
  WakeOneOf(size, wait, [] { may_unlock.Post(); });
}

void WakeFutexWithoutWaiters(int size) {
  constexpr int kWakePrivate = 129;
  std::vector<Semaphore> own(size);
  StartLoops(size, [&](int i) { own[i].Wait(); });
  std::array<int, 1024> words{};
  Report([&](uint64_t i) {
    MUST(syscall(SYS_futex, &words[i % words.size()], kWakePrivate, 1, 0, 0, 0) == 0);
  });
}

void SwitchThreads(int size) {
  std::vector<Semaphore> own(size);
  int next = 0;
  WakeOneOf(size, [&](int i) { own[i].Wait(); }, [&] { own[next++ % size].Post(); });
}

void CreateAndJoin(int size) {
  Semaphore never;
  StartLoops(size, [&](int) { never.Wait(); });
  Report([](uint64_t) { MUST(pthread_join(StartThread([] {}), nullptr) == 0); });
}

void Fork(int size) {
  const auto fork_and_wait = [](uint64_t) {
    const pid_t child = Checked(fork());
    if (child == 0) _exit(0);
    MUST(waitpid(child, nullptr, 0) == child);
  };
  for (int i = 0; i < size; i++) fork_and_wait(i);
  Report(fork_and_wait);
}

std::vector<int> OpenCounters(int count) {
  std::vector<int> counters(count);
  for (int& counter : counters) counter = Checked(eventfd(0, 0));
  return counters;
}

// The second `dup` must look beyond all the open descriptors.
void DuplicateLowAndHigh(int size) {
  const int low = OpenCounters(size).front();
  Report([=](uint64_t) {
    close(low);
    MUST(dup(low + 1) == low);
    close(Checked(dup(low)));
  });
}

void DuplicateFrom(int size) {
  const int low = OpenCounters(size).front();
  close(low);
  Report([=](uint64_t) { close(Checked(fcntl(low + 1, F_DUPFD, low + 1))); });
}

void ControlEpoll(int size) {
  const int epoll = NewEpoll();
  const std::vector<int> counters = OpenCounters(size);
  for (const int counter : counters) Watch(epoll, counter);
  Report([&](uint64_t i) {
    const int counter = counters[i % size];
    MUST(epoll_ctl(epoll, EPOLL_CTL_DEL, counter, nullptr) == 0);
    Watch(epoll, counter);
  });
}

void Echo(int connection) {
  Take(connection);
  Put(connection);
}

void RoundTripBesideIdleConnections(int size) {
  Server server(AF_INET, SOCK_STREAM);
  const int epoll = NewEpoll();
  for (int i = 0; i < size; i++) Watch(epoll, server.Connection().far);
  const Pair busy = server.Connection();
  Watch(epoll, busy.far);
  Report([&](uint64_t) {
    Put(busy.near);
    Echo(AwaitEvent(epoll));
    Take(busy.near);
  });
}

void RoundTripBesideBlockedThreads(int size) {
  Server server(AF_INET, SOCK_STREAM);
  std::vector<Pair> pairs(size);
  for (Pair& pair : pairs) pair = server.Connection();
  StartLoops(size, [&](int i) { Echo(pairs[i].far); });
  Report([&](uint64_t) {
    Put(pairs[0].near);
    Take(pairs[0].near);
  });
}

void BindUnixName(int size) {
  Server oldest(AF_UNIX, SOCK_DGRAM);
  for (int i = 0; i < size; i++) Server(AF_UNIX, SOCK_DGRAM);
  Report([&](uint64_t) {
    close(Server(AF_UNIX, SOCK_DGRAM).descriptor());
    close(oldest.Connect(SOCK_DGRAM));
  });
}

}  // namespace

int main(int argc, char** argv) {
  return bench::Main(
      argc, argv,
      {
          {"accept", 100, "`accept` among waiting threads", AcceptInThreads<AF_INET>},
          {"accept-unix", 100, "`accept` among waiting threads, on a Unix socket",
           AcceptInThreads<AF_UNIX>},
          {"accept-processes", 20, "`accept` among waiting processes", AcceptInProcesses},
          {"connect-unix", 100, "Threads that wait for a Unix socket's backlog",
           ConnectToFullBacklog},
          {"epoll-exclusive", 100, "`accept` among threads with `EPOLLEXCLUSIVE`",
           AcceptAfterExclusiveEpoll},
          {"read-tcp", 100, "Threads that read one TCP connection", ReadTcp},
          {"read-udp", 100, "Threads that read one UDP socket", ReadDatagrams<AF_INET>},
          {"read-unix", 100, "Threads that read one Unix connection", ReadUnixStream},
          {"read-unix-datagram", 100, "Threads that read one Unix datagram socket",
           ReadDatagrams<AF_UNIX>},
          {"read-pipe", 100, "Threads that read one pipe", ReadPipe},
          {"write-pipe", 100, "Threads that write to one full pipe", WritePipe},
          {"read-eventfd", 100, "Threads that read one `eventfd`", ReadEventFd},
          {"epoll-wait", 100, "Threads that wait on one `epoll`", WaitOnOneEpoll},
          {"semaphore", 100, "`sem_post` among waiting threads", PostSemaphore},
          {"condition", 100, "`pthread_cond_signal` among waiting threads", SignalCondition},
          {"mutex", 100, "Unlocking a mutex among waiting threads", HandOverMutex},
          {"futex", 300, "`FUTEX_WAKE` beside waiters on other addresses", WakeFutexWithoutWaiters},
          {"switch", 100, "Thread switch among threads", SwitchThreads},
          {"thread", 100, "Creating and joining a thread among threads", CreateAndJoin},
          {"fork", 500, "`fork` after earlier forks", Fork},
          {"dup", 1000, "`dup` among descriptors, after closing a low one", DuplicateLowAndHigh},
          {"dupfd", 1000, "`F_DUPFD` among descriptors", DuplicateFrom},
          {"epoll-ctl", 1000, "`epoll_ctl` among watched descriptors", ControlEpoll},
          {"idle-connections", 500, "Round trip with `epoll` beside idle connections",
           RoundTripBesideIdleConnections},
          {"blocked-threads", 100, "Round trip beside threads that block on their own sockets",
           RoundTripBesideBlockedThreads},
          {"bind-unix", 1000, "`bind` and `connect` among Unix names", BindUnixName},
      });
}
