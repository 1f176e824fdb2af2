// The terminal that standard streams may be attached to. It remembers its settings, but the host
// does the line editing and ignores them. shared/tty has the real terminals.

#ifndef BACKTAB_KERNEL_PROCESS_TERMINAL_H_
#define BACKTAB_KERNEL_PROCESS_TERMINAL_H_

#include <sys/stat.h>
#include <termios.h>

#include <cstdint>

#include "base/user_memory.h"
#include "fd/file.h"

namespace kernel {

// Linux's struct termios, which is shorter than the C library's.
struct Termios {
  uint32_t input_flags;
  uint32_t output_flags;
  uint32_t control_flags;
  uint32_t local_flags;
  uint8_t line_discipline;
  uint8_t control_characters[19];
};

// The settings of a new terminal on Linux, with more input flags.
constexpr Termios InitialTermios(uint32_t input_flags = 0) {
  return {
      .input_flags = ICRNL | IXON | input_flags,
      .output_flags = OPOST | ONLCR,
      .control_flags = B38400 | CS8 | CREAD,
      .local_flags = ISIG | ICANON | ECHO | ECHOE | ECHOK | ECHOCTL | ECHOKE | IEXTEN,
      .line_discipline = 0,
      // From VINTR to VLNEXT.
      .control_characters = {3, 28, 127, 21, 4, 0, 1, 0, 17, 19, 26, 0, 18, 15, 23, 22},
  };
}

// The terminal is /dev/tty, device 5:0.
inline constexpr Status kTerminalStatus = {
    .mode = S_IFCHR | 0666, .device = 24, .special_device = 5 << 8, .inode = 1, .block_size = 1024};

long TerminalIoctl(uint32_t request, UserAddress argument);

}  // namespace kernel

#endif  // BACKTAB_KERNEL_PROCESS_TERMINAL_H_
