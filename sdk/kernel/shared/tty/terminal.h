// A terminal: a line discipline with a window size and a session. The keys come from its other
// side, which also takes its output: the master of a pseudo-terminal, or the host for the console.

#ifndef BACKTAB_KERNEL_SHARED_TTY_TERMINAL_H_
#define BACKTAB_KERNEL_SHARED_TTY_TERMINAL_H_

#include <sys/ioctl.h>

#include <cstddef>
#include <cstdint>

#include "base/ref.h"
#include "fd/file.h"
#include "fs/entry.h"
#include "shared/tty/line_discipline.h"
#include "wait/wait_queue.h"

namespace kernel {

class Terminal : public RefCounted {
 public:
  // Opens the programs' side. It does not become a controlling terminal by this.
  virtual long Open(Entry& entry, int flags, Ref<File>& file);

  // The requests that both sides have.
  long Ioctl(uint32_t request, UserAddress argument);

  // Sends SIGWINCH if the size is new.
  void Resize(const winsize& size);

  // Sends a signal to the foreground process group, if there is one.
  void SignalForeground(int number) const;

  // Whether the other side has gone for good.
  bool hung_up() const { return hung_up_; }

  // The st_rdev of the programs' side.
  virtual uint32_t device() const = 0;

  // These belong to sessions.cc. Both are 0 unless it is a controlling terminal.
  int session = 0;
  int foreground_group = 0;

 protected:
  // The most keys that wait for room in the line discipline.
  static constexpr size_t kMostWaitingKeys = 32768;

  Terminal() = default;

  // Called when a program is about to read, or to change settings.
  virtual void NoteInteraction() {}
  // Called when there may be new output or new room for keys, and when a file is opened or closed.
  virtual void Changed() = 0;
  // The size up to which writers may fill the output, or a negative errno. If it is reached, the
  // other side calls Update once there is room.
  virtual long OutputLimit() { return OutputQueue::kCapacity; }

  // Passes waiting keys to the line discipline, and tells both sides what has changed.
  void Update();
  void HangUp();

  LineDiscipline discipline_;
  Vector<uint8_t> waiting_keys_;
  // Whether no more keys will come, so that reads return an end of file.
  bool keys_ended_ = false;
  // Of the programs' side.
  int open_files_ = 0;

 private:
  friend class TerminalFile;

  long Read(File& file, IoVector& vector);
  long Write(File& file, IoVector& vector);
  long WriteSome(IoVector& vector);
  Events Readiness(Events interest);
  long SetSettings(UserAddress argument, bool discards_input);
  long Flush(UserAddress queue);
  long Flow(UserAddress action);

  WaitQueue files_;
  winsize window_{};
  bool hung_up_ = false;
  bool exclusive_ = false;
};

}  // namespace kernel

#endif  // BACKTAB_KERNEL_SHARED_TTY_TERMINAL_H_
