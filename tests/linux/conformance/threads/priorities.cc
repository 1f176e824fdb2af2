// Mutexes with priority inheritance, scheduling policies, and waits on a chosen clock.
#include <sched.h>
#include <semaphore.h>

#include <ctime>

#include "support/threads.h"

namespace {

timespec Soon(clockid_t clock) {
  timespec time;
  clock_gettime(clock, &time);
  time.tv_nsec += 2'000'000;
  time.tv_sec += time.tv_nsec / 1'000'000'000;
  time.tv_nsec %= 1'000'000'000;
  return time;
}

bool HasPassed(clockid_t clock, timespec time) {
  timespec now;
  clock_gettime(clock, &now);
  return std::pair(now.tv_sec, now.tv_nsec) >= std::pair(time.tv_sec, time.tv_nsec);
}

void Inheritance() {
  Section("a robust mutex with priority inheritance");
  pthread_mutexattr_t attributes;
  pthread_mutexattr_init(&attributes);
  POSIX(pthread_mutexattr_setprotocol(&attributes, PTHREAD_PRIO_INHERIT));
  POSIX(pthread_mutexattr_setrobust(&attributes, PTHREAD_MUTEX_ROBUST));
  pthread_mutex_t mutex;
  pthread_mutex_init(&mutex, &attributes);
  POSIX(pthread_mutex_lock(&mutex));
  for (const clockid_t clock : {CLOCK_REALTIME, CLOCK_MONOTONIC}) {
    std::thread([&] {
      const timespec soon = Soon(clock);
      POSIX(pthread_mutex_clocklock(&mutex, clock, &soon));
      Print("waited", HasPassed(clock, soon));
    }).join();
  }
  int first = -1;
  int second = -1;
  Waiter dies([&] { first = pthread_mutex_lock(&mutex); });
  Waiter inherits([&] {
    second = pthread_mutex_lock(&mutex);
    pthread_mutex_consistent(&mutex);
    pthread_mutex_unlock(&mutex);
  });
  POSIX(pthread_mutex_unlock(&mutex));
  dies.Join();
  inherits.Join();
  Print("the first waiter, which ends with it", Outcome(first));
  Print("the second waiter", Outcome(second));
  POSIX(pthread_mutex_trylock(&mutex));
  POSIX(pthread_mutex_unlock(&mutex));
}

void Policies() {
  Section("a new thread inherits the policy");
  sched_param parameters = {};
  POSIX(pthread_setschedparam(pthread_self(), SCHED_FIFO, &parameters));
  POSIX(pthread_setschedparam(pthread_self(), SCHED_BATCH, &parameters));
  std::thread([&] {
    int policy = -1;
    POSIX(pthread_getschedparam(pthread_self(), &policy, &parameters));
    Print("SCHED_BATCH", policy == SCHED_BATCH);
  }).join();
  VALUE(sched_get_priority_max(SCHED_RR));
  cpu_set_t none;
  CPU_ZERO(&none);
  TRY(sched_setaffinity(0, sizeof none, &none));
}

void ResetOnFork() {
  Section("SCHED_RESET_ON_FORK stays with its thread");
  const sched_param parameters = {};
  TRY(sched_setscheduler(0, SCHED_BATCH | SCHED_RESET_ON_FORK, &parameters));
  TRY(sched_setparam(0, &parameters));
  VALUE(sched_getscheduler(0));
  std::thread([] { VALUE(sched_getscheduler(0)); }).join();
}

void Semaphore() {
  Section("sem_clockwait");
  sem_t semaphore;
  sem_init(&semaphore, 0, 0);
  const timespec soon = Soon(CLOCK_MONOTONIC);
  TRY(sem_clockwait(&semaphore, CLOCK_MONOTONIC, &soon));
  Print("waited", HasPassed(CLOCK_MONOTONIC, soon));
  TRY(sem_clockwait(&semaphore, CLOCK_PROCESS_CPUTIME_ID, &soon));
}

}  // namespace

int main() {
  Inheritance();
  std::thread(Policies).join();
  std::thread(ResetOnFork).join();
  Semaphore();
}
