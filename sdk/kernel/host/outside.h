// Events from outside the node: signals, the state of the host's terminal, and questions. Only
// backtab's shim has them (extensions.h).

#ifndef BACKTAB_KERNEL_HOST_OUTSIDE_H_
#define BACKTAB_KERNEL_HOST_OUTSIDE_H_

#include <cstdint>

namespace kernel::host {

// In a claim, bit n - 1 stands for signal n. The host itself carries out the default action of a
// signal that is not claimed, which works even if the program never makes another call.
inline constexpr uint32_t kAllOutsideSignals = 0x7fff'ffff;
// Asks the host to put its terminal in raw mode.
inline constexpr uint32_t kRawTerminalClaim = 1U << 31;

struct OutsideEvent {
  // The host offers a console of this size, or its size has changed.
  static constexpr int kWindowSize = 64;
  // The host's terminal is in raw mode without having been asked.
  static constexpr int kRawTerminal = 65;
  // The host wants the processes on Stream::kAnswer. It asks only a kernel that has claimed
  // SIGKILL.
  static constexpr int kListProcesses = 66;

  // One of the above, or the number of a signal.
  int kind() const { return static_cast<int>(bits & 0xff); }
  uint16_t rows() const { return bits >> 8 & 0xfff; }
  uint16_t columns() const { return bits >> 20; }

  uint32_t bits;
};

struct OutsideListener {
  // A callback of a host event: it runs on any thread, and must not block.
  void (*receive)(OutsideEvent event);
  // Whether to wait for events when nothing else could wake a thread, rather than have the host
  // report a deadlock.
  bool (*expects_event)();
};

// Replaces the claims. There is one listener, which must be a global.
void ClaimOutside(uint32_t claims, const OutsideListener& listener);

// Passes the events that have arrived to the listener. Collect does that, too.
void TakeOutsideEvents();

// The same, cheap enough for the end of every call: it asks the host only now and then.
void PollOutside();

}  // namespace kernel::host

#endif  // BACKTAB_KERNEL_HOST_OUTSIDE_H_
