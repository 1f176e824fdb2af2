// How the cost of System V IPC and POSIX message queues grows with the objects, the waiting threads
// and the messages. See works.h.

#include <mqueue.h>
#include <sys/msg.h>
#include <sys/sem.h>
#include <sys/shm.h>

#include "members.h"

namespace bench {
namespace {

constexpr int kCreate = IPC_CREAT | IPC_EXCL | 0600;

Semaphore received;

int Checked(int id) {
  MUST(id >= 0);
  return id;
}

key_t KeyOf(int number) { return 0x40000000 + (getpid() % 0x4000 << 16) + number; }

template <typename Get, typename Remove>
void CreateAmongObjects(int size, Get get, Remove remove) {
  std::vector<int> ids;
  ids.reserve(size);
  for (int i = 0; i < size; i++) ids.push_back(Checked(get(KeyOf(i))));
  // Two at a time, so that the table has free places at both ends.
  Report([&](uint64_t) {
    for (const int i : {0, size - 2}) remove(ids[i]);
    for (const int i : {0, size - 2}) ids[i] = Checked(get(KeyOf(i)));
  });
  for (const int id : ids) remove(id);
}

void RemoveSet(int id) { MUST(semctl(id, 0, IPC_RMID) == 0); }
void RemoveQueue(int id) { MUST(msgctl(id, IPC_RMID, nullptr) == 0); }
void RemoveSegment(int id) { MUST(shmctl(id, IPC_RMID, nullptr) == 0); }

void CreateSet(int size) {
  CreateAmongObjects(size, [](key_t key) { return semget(key, 1, kCreate); }, RemoveSet);
}

void CreateQueue(int size) {
  CreateAmongObjects(size, [](key_t key) { return msgget(key, kCreate); }, RemoveQueue);
}

void CreateSegment(int size) {
  CreateAmongObjects(size, [](key_t key) { return shmget(key, 4096, kCreate); }, RemoveSegment);
}

void* Attach(int id) {
  void* const address = shmat(id, nullptr, 0);
  MUST(reinterpret_cast<intptr_t>(address) != -1);
  return address;
}

void AttachAmongSegments(int size) {
  const int id = Checked(shmget(IPC_PRIVATE, 4096, kCreate));
  void* address = Attach(id);
  for (int i = 0; i < size; i++) {
    const int other = Checked(shmget(IPC_PRIVATE, 4096, kCreate));
    Attach(other);
    RemoveSegment(other);
  }
  Report([&](uint64_t) {
    MUST(shmdt(address) == 0);
    address = Attach(id);
  });
  RemoveSegment(id);
}

bool Operate(int id, int index, int change, int flags = 0) {
  sembuf operation = {static_cast<uint16_t>(index), static_cast<int16_t>(change),
                      static_cast<int16_t>(flags)};
  return semop(id, &operation, 1) == 0;
}

// Each thread waits for a semaphore of its own, or all for the first.
template <bool kOwn>
void PostAmongWaiters(int size) {
  const int id = Checked(semget(IPC_PRIVATE, size, kCreate));
  StartBlockedThreads(size, [id](int number) {
    while (Operate(id, kOwn ? number : 0, -1)) received.Post();
  });
  Report([&](uint64_t) {
    MUST(Operate(id, kOwn ? size - 1 : 0, 1));
    received.Wait();
  });
  RemoveSet(id);
}

void UndoAmongProcesses(int size) {
  const int id = Checked(semget(IPC_PRIVATE, 1, kCreate));
  {
    const Children children(size, [id](int) {
      MUST(Operate(id, 0, 1, SEM_UNDO));
      Idle();
    });
    Report([&](uint64_t) { MUST(Operate(id, 0, 1, SEM_UNDO) && Operate(id, 0, -1, SEM_UNDO)); });
  }
  RemoveSet(id);
}

bool Send(int id) {
  const long type = 1;
  return msgsnd(id, &type, 0, 0) == 0;
}

bool Receive(int id) {
  long type = 0;
  return msgrcv(id, &type, 0, 0, 0) == 0;
}

void SendAmongReceivers(int size) {
  const int id = Checked(msgget(IPC_PRIVATE, kCreate));
  StartBlockedThreads(size, [id](int) {
    while (Receive(id)) received.Post();
  });
  Report([&](uint64_t) {
    MUST(Send(id));
    received.Wait();
  });
  RemoveQueue(id);
}

void SendAmongMessages(int size) {
  const int id = Checked(msgget(IPC_PRIVATE, kCreate));
  for (int i = 0; i < size; i++) MUST(Send(id));
  Report([&](uint64_t) { MUST(Send(id) && Receive(id)); });
  RemoveQueue(id);
}

std::string QueueName(int number) { return "/growth-" + NameOf(KeyOf(number)); }

// It holds one message of one byte.
mqd_t OpenQueue(const std::string& name) {
  mq_attr attributes = {};
  attributes.mq_maxmsg = attributes.mq_msgsize = 1;
  return Checked(mq_open(name.c_str(), O_RDWR | O_CREAT, 0600, &attributes));
}

bool SendPosix(mqd_t queue) { return mq_send(queue, "x", 1, 0) == 0; }

bool ReceivePosix(mqd_t queue) {
  char byte = 0;
  return mq_receive(queue, &byte, 1, nullptr) == 1;
}

void OpenAmongQueues(int size) {
  for (int i = 0; i < size; i++) OpenQueue(QueueName(i));
  const std::string name = QueueName(size - 1);
  Report([&](uint64_t) { mq_close(OpenQueue(name)); });
  for (int i = 0; i < size; i++) mq_unlink(QueueName(i).c_str());
}

template <auto kTheirs, auto kOwn>
void PassAmongWaiters(int size) {
  const mqd_t queue = OpenQueue(QueueName(0));
  if (kTheirs == SendPosix) MUST(SendPosix(queue));
  StartBlockedThreads(size, [](int) {
    for (const mqd_t own = OpenQueue(QueueName(0)); kTheirs(own);) received.Post();
  });
  mq_unlink(QueueName(0).c_str());
  Report([&](uint64_t) {
    MUST(kOwn(queue));
    received.Wait();
  });
}

}  // namespace
}  // namespace bench

int main(int argc, char** argv) {
  using namespace bench;
  return Main(
      argc, argv,
      {{"semget", 1000, "Create and remove semaphore sets, among sets", CreateSet},
       {"semop-same", 100, "`semop`, among threads that wait for the semaphore",
        PostAmongWaiters<false>},
       {"semop-others", 100, "`semop`, among threads that wait for others of the set",
        PostAmongWaiters<true>},
       {"semop-undo", 50, "`semop` with `SEM_UNDO`, among processes", UndoAmongProcesses},
       {"msgget", 1000, "Create and remove System V queues, among queues", CreateQueue},
       {"msgsnd-receivers", 100, "`msgsnd`, among waiting threads", SendAmongReceivers},
       {"msgsnd-messages", 1000, "`msgsnd` and `msgrcv`, among messages", SendAmongMessages},
       {"shmget", 300, "Create and remove segments, among segments", CreateSegment},
       {"shmat", 300, "`shmdt` and `shmat`, among attached segments", AttachAmongSegments},
       {"mq-open", 20, "`mq_open`, among queues", OpenAmongQueues},
       {"mq-receivers", 100, "`mq_send`, among waiting threads",
        PassAmongWaiters<ReceivePosix, SendPosix>},
       {"mq-senders", 100, "`mq_receive`, among waiting threads",
        PassAmongWaiters<SendPosix, ReceivePosix>}});
}
