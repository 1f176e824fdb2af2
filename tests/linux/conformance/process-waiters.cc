// Several processes that wait for one lock, semaphore or message: which of them proceeds, also when
// the first is stopped or killed.

#include <fcntl.h>
#include <mqueue.h>
#include <sys/file.h>
#include <sys/msg.h>
#include <sys/sem.h>

#include <csignal>
#include <fstream>
#include <functional>
#include <string>
#include <vector>

#include "support/children.h"
#include "support/report.h"

namespace {

// The children's only sleep is the call under test.
bool Sleeps(pid_t process) {
  std::string line;
  std::getline(std::ifstream("/proc/" + std::to_string(process) + "/stat"), line);
  return line.find(") S") != std::string::npos;
}

template <typename Body>
pid_t StartWaiter(const Body& body) {
  const pid_t child = StartChild(body);
  YieldUntil([&] { return Sleeps(child); });
  return child;
}

void Stop(pid_t child) {
  kill(child, SIGSTOP);
  waitpid(child, nullptr, WUNTRACED);
}

void Kill(pid_t child) {
  kill(child, SIGKILL);
  waitpid(child, nullptr, 0);
}

// Each `give` lets one `take` return.
void TakeTurns(const char* title, const std::function<void()>& take,
               const std::function<void()>& give) {
  Section(title);
  std::vector<pid_t> children(5);
  for (pid_t& child : children) child = StartWaiter(take);
  Stop(children[0]);
  Kill(children[2]);
  for (const int expected : {1, 3, 4}) {
    give();
    Print("the oldest that runs proceeds", wait(nullptr) == children[expected]);
  }
  Kill(children[0]);
}

void Operate(int id, std::vector<sembuf> operations) {
  if (semop(id, operations.data(), operations.size()) != 0) std::perror("semop");
}

void Semaphores() {
  const int id = semget(IPC_PRIVATE, 2, 0600);
  TakeTurns("semaphores", [&] { Operate(id, {{0, -1, 0}}); }, [&] { Operate(id, {{0, 1, 0}}); });

  Section("a wait for several semaphores among simple ones");
  const pid_t large = StartWaiter([&] { Operate(id, {{0, -2, 0}}); });
  const pid_t both = StartWaiter([&] { Operate(id, {{0, -1, 0}, {1, 1, 0}}); });
  const pid_t second = StartWaiter([&] { Operate(id, {{1, -1, 0}}); });
  VALUE(semctl(id, 0, GETNCNT));
  VALUE(semctl(id, 1, GETNCNT));
  Operate(id, {{0, 1, 0}});
  AwaitChild(both);
  AwaitChild(second);
  Operate(id, {{0, 1, 0}});
  const pid_t zero = StartWaiter([&] { Operate(id, {{0, 0, 0}}); });
  VALUE(semctl(id, 0, GETZCNT));
  Operate(id, {{1, 1, 0}, {0, 1, 0}});
  AwaitChild(large);
  AwaitChild(zero);
  VALUE(semctl(id, 0, GETVAL));
  semctl(id, 0, IPC_RMID);
}

void Queues() {
  const int id = msgget(IPC_PRIVATE, 0600);
  long type = 1;
  TakeTurns(
      "System V messages", [&] { msgrcv(id, &type, 0, 0, 0); }, [&] { msgsnd(id, &type, 0, 0); });
  msgctl(id, IPC_RMID, nullptr);

  const std::string name = "/waiters-" + std::to_string(getpid());
  mq_attr attributes = {};
  attributes.mq_maxmsg = attributes.mq_msgsize = 1;
  const mqd_t queue = mq_open(name.c_str(), O_RDWR | O_CREAT, 0600, &attributes);
  mq_unlink(name.c_str());
  char byte = 0;
  const auto send = [&] { mq_send(queue, &byte, 1, 0); };
  const auto receive = [&] { mq_receive(queue, &byte, 1, nullptr); };
  TakeTurns("POSIX messages", receive, send);
  send();
  TakeTurns("room in a POSIX queue", send, receive);
}

int SetLock(int file, int16_t type, off_t byte) {
  struct flock lock = {};
  lock.l_type = type;
  lock.l_start = byte;
  lock.l_len = 1;
  return fcntl(file, F_SETLKW, &lock);
}

void Locks() {
  Section("the first waiter for a lock is stopped or killed as it wakes");
  const int file = open("locks", O_RDWR | O_CREAT, 0644);
  for (const int signal : {SIGSTOP, SIGKILL}) {
    SetLock(file, F_WRLCK, 0);
    const pid_t first = StartWaiter([&] { SetLock(file, F_WRLCK, 0); });
    const pid_t second = StartWaiter([&] { SetLock(file, F_WRLCK, 0); });
    SetLock(file, F_UNLCK, 0);
    kill(first, signal);
    // On Linux, the first may have been fast enough to take the lock.
    siginfo_t info;
    waitid(P_PID, first, &info, WEXITED | WSTOPPED | WNOWAIT);
    struct flock holder = {};
    holder.l_type = F_WRLCK;
    fcntl(file, F_GETLK, &holder);
    if (holder.l_pid == first) kill(first, SIGKILL);
    AwaitChild(second);
    Kill(first);
    Print("the second gets it", "ok");
  }

  Section("a deadlock that appears when a third process unlocks");
  const pid_t third = StartWaiter([&] {
    SetLock(file, F_RDLCK, 0);
    pause();
  });
  SetLock(file, F_RDLCK, 0);
  const pid_t other = StartWaiter([&] {
    SetLock(file, F_WRLCK, 1);
    PrintOutcome("the lock that both others read", SetLock(file, F_WRLCK, 0));
  });
  const pid_t killer = StartChild([&] {
    YieldUntil([] { return Sleeps(getppid()); });
    kill(third, SIGKILL);
  });
  TRY(SetLock(file, F_WRLCK, 1));
  AwaitChild(other);
  AwaitChild(killer);
  Kill(third);
}

}  // namespace

int main() {
  Semaphores();
  Queues();
  Locks();
}
