// What a file below /proc/PID is about.

#ifndef BACKTAB_KERNEL_PROCFS_SUBJECT_H_
#define BACKTAB_KERNEL_PROCFS_SUBJECT_H_

#include "base/time.h"
#include "thread/thread.h"

namespace kernel {

// The numbers in a file's path.
struct Subject {
  // Null once the thread has ended, or for a main thread once its process has been reaped. A later
  // thread with the same id is not found.
  Thread* Find() const {
    Thread* const found = FindThreadOrZombie(thread);
    return found != nullptr && (thread == 0 || found->started == started) ? found : nullptr;
  }

  int thread = 0;  // 0 outside of /proc/PID, for the calling thread
  int descriptor = -1;
  Nanoseconds started = 0;
  // Whether the file is in /proc/PID/task/TID, and counts only that thread's time.
  bool is_task = false;
};

}  // namespace kernel

#endif  // BACKTAB_KERNEL_PROCFS_SUBJECT_H_
