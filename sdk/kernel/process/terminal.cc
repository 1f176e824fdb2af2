#include "process/terminal.h"

#include <sys/ioctl.h>
#include <termios.h>

#include <string_view>

#include "process/arguments.h"
#include "process/process.h"
#include "system_call.h"

namespace kernel {
namespace {

constinit Termios settings = InitialTermios(IUTF8);

// All zero until it is first read or set.
constinit winsize window = {};

uint16_t SizeFromEnvironment(std::string_view name, uint16_t otherwise) {
  unsigned size = 0;
  for (const char digit : InitialVariable(name)) {
    if (digit < '0' || digit > '9' || size >= 1000) return otherwise;
    size = size * 10 + (digit - '0');
  }
  return size > 0 ? size : otherwise;
}

}  // namespace

long TerminalIoctl(uint32_t request, UserAddress argument) {
  switch (request) {
    case TCGETS:
      return User<Termios>(argument).Write(settings);
    case TCSETS:
    case TCSETSW:
    case TCSETSF:
      return User<Termios>(argument).Read(settings);
    case TIOCGWINSZ:
      if (window.ws_row == 0 && window.ws_col == 0) {
        window.ws_row = SizeFromEnvironment("LINES", 24);
        window.ws_col = SizeFromEnvironment("COLUMNS", 80);
      }
      return User<winsize>(argument).Write(window);
    case TIOCSWINSZ:
      return User<winsize>(argument).Read(window);
    case TIOCGSID:
      return User<int>(argument).Write(CurrentProcess().session);
    case TIOCGPGRP:
      // Every process may read and write, so each is in the foreground.
      return User<int>(argument).Write(CurrentProcess().group);
    case TIOCSPGRP: {
      int group = 0;
      RETURN_IF_ERROR(User<int>(argument).Read(group));
      if (group < 0) return -EINVAL;
      return group == CurrentProcess().group || (group > 0 && FindProcess(group) != nullptr)
                 ? 0
                 : -ESRCH;
    }
    case TIOCOUTQ:
      return User<int>(argument).Write(0);
    case TCFLSH:
      return argument <= TCIOFLUSH ? 0 : -EINVAL;
    case TCXONC:
      return argument <= TCION ? 0 : -EINVAL;
    case TCSBRK:
    case TIOCSCTTY:
      return 0;
    default:
      return -ENOTTY;
  }
}

}  // namespace kernel
