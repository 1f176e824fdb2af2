// The device file of a terminal.

#ifndef BACKTAB_KERNEL_SHARED_TTY_TERMINAL_INODE_H_
#define BACKTAB_KERNEL_SHARED_TTY_TERMINAL_INODE_H_

#include <cstdint>

#include "fs/synthetic.h"
#include "shared/tty/sessions.h"
#include "shared/tty/terminal.h"
#include "system_call.h"

namespace kernel {

// As by makedev.
constexpr uint32_t DeviceNumber(uint32_t major, uint32_t minor) {
  return major << 8 | (minor & 0xff) | (minor & ~0xffU) << 12;
}

// A character device, whose inode number follows from its device number.
class CharacterDevice : public SyntheticInode {
 public:
  CharacterDevice(uint32_t permissions, uint32_t major, uint32_t minor)
      : SyntheticInode(S_IFCHR | permissions, major << 20 | minor, DeviceNumber(major, minor)) {}
};

class TerminalInode final : public CharacterDevice {
 public:
  TerminalInode(Terminal& terminal, uint32_t major, uint32_t minor)
      : CharacterDevice(0620, major, minor), terminal_(&terminal) {}

  long Open(Entry& entry, int flags, Ref<File>& file) override {
    RETURN_IF_ERROR(terminal_->Open(entry, flags, file));
    // It fails without effect for any but a session's leader that has no terminal yet.
    if ((flags & O_NOCTTY) == 0) TakeTerminal(*terminal_, file->readable());
    return 0;
  }

  // Programs that hand a terminal to a user set its mode. Modes are not enforced.
  long SetMode(uint32_t) override { return 0; }

 private:
  Ref<Terminal> terminal_;
};

}  // namespace kernel

#endif  // BACKTAB_KERNEL_SHARED_TTY_TERMINAL_INODE_H_
