// How the cost of file locks grows with the locks and the waiting threads. See works.h.

#include <sys/file.h>

#include "members.h"

namespace bench {
namespace {

void SetLock(int file, int command, int type, off_t start = 0, off_t size = 0) {
  struct flock lock = {};
  lock.l_type = static_cast<int16_t>(type);
  lock.l_start = start;
  lock.l_len = size;
  MUST(fcntl(file, command, &lock) == 0);
}

void LockFiles(int count, int command) {
  for (int i = 0; i < count; i++) SetLock(OpenFile(NameOf(i)), command, F_WRLCK);
}

void ReportLocking(int file, int command, off_t start = 0) {
  Report([&](uint64_t) {
    SetLock(file, command, F_WRLCK, start, 1);
    SetLock(file, command, F_UNLCK, start, 1);
  });
}

template <int kCommand>
void LockAmongFiles(int size) {
  const Scratch scratch;
  LockFiles(size, kCommand);
  ReportLocking(OpenFile("own"), kCommand);
}

void FlockAmongFiles(int size) {
  const Scratch scratch;
  for (int i = 0; i < size; i++) MUST(flock(OpenFile(NameOf(i)), LOCK_EX) == 0);
  const int file = OpenFile("own");
  Report([&](uint64_t) { MUST(flock(file, LOCK_EX) == 0 && flock(file, LOCK_UN) == 0); });
}

void CloseAmongLocks(int size) {
  const Scratch scratch;
  LockFiles(size, F_SETLK);
  Report([](uint64_t) { close(OpenFile("own")); });
}

void LockAmongRanges(int size) {
  const Scratch scratch;
  const int file = OpenFile("own");
  for (int i = 0; i < size; i++) SetLock(file, F_SETLK, F_WRLCK, 2 * i, 1);
  ReportLocking(file, F_SETLK, 2 * size);
}

// The threads wait for the first byte of the file "held".
void LockBesideWaiters(int size, const char* name) {
  const Scratch scratch;
  SetLock(OpenFile("held"), F_OFD_SETLK, F_WRLCK, 0, 1);
  StartBlockedThreads(size, [](int) { SetLock(OpenFile("held"), F_OFD_SETLKW, F_WRLCK, 0, 1); });
  ReportLocking(OpenFile(name), F_OFD_SETLK, 2);
}

void PassLockOn(int size) {
  const Scratch scratch;
  static Semaphore taken;
  // The holder waits for the first, and its predecessor for the second.
  static Semaphore may_release;
  static Semaphore may_return;
  StartBlockedThreads(size, [](int) {
    for (const int file = OpenFile("held");;) {
      MUST(flock(file, LOCK_EX) == 0);
      taken.Post();
      may_release.Wait();
      MUST(flock(file, LOCK_UN) == 0);
      may_return.Wait();
    }
  });
  taken.Wait();
  Report([](uint64_t) {
    may_release.Post();
    taken.Wait();
    may_return.Post();
  });
}

}  // namespace
}  // namespace bench

int main(int argc, char** argv) {
  using namespace bench;
  return Main(argc, argv,
              {{"lock-files", 500, "Record lock, among locked files", LockAmongFiles<F_SETLK>},
               {"lock-ofd-files", 500, "OFD lock, among locked files", LockAmongFiles<F_OFD_SETLK>},
               {"flock-files", 500, "`flock`, among locked files", FlockAmongFiles},
               {"close-locks", 500, "`open` and `close`, beside locked files", CloseAmongLocks},
               {"lock-ranges", 200, "Record lock, among ranges of its file", LockAmongRanges},
               {"lock-other-file", 100, "Lock, beside threads that wait for another file",
                [](int size) { LockBesideWaiters(size, "own"); }},
               {"lock-other-range", 100, "Lock, beside threads that wait for another range",
                [](int size) { LockBesideWaiters(size, "held"); }},
               {"lock-waiters", 100, "`flock` passed on, among waiting threads", PassLockOn}});
}
