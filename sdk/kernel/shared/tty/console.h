// The node's console: a terminal whose other side is the host's standard input and output.
//
// The host's own terminal may still be editing and echoing lines. The console then passes output on
// as it is, until a program uses it interactively; only then does it ask the host for raw mode. A
// server thus leaves the user's Ctrl-C and Ctrl-Z to the user's shell.

#ifndef BACKTAB_KERNEL_SHARED_TTY_CONSOLE_H_
#define BACKTAB_KERNEL_SHARED_TTY_CONSOLE_H_

#include "host/poll.h"
#include "shared/tty/terminal.h"

namespace kernel {

class Console final : public Terminal {
 public:
  // Once created, it is never destroyed.
  Console();

  // Begins to take keys from the host, and to process output.
  void TakeOver();

  uint32_t device() const override;

 private:
  class StreamWatch : public host::Watch {
   public:
    explicit StreamWatch(Console& console) : Watch(Fire), console_(console) {}

   private:
    static void Fire(Watch& watch) { static_cast<StreamWatch&>(watch).console_.Serve(); }

    Console& console_;
  };

  void NoteInteraction() override;
  void Changed() override;
  long OutputLimit() override;

  void Serve();

  StreamWatch keys_{*this};
  StreamWatch room_{*this};
  bool has_taken_over_ = false;
};

}  // namespace kernel

#endif  // BACKTAB_KERNEL_SHARED_TTY_CONSOLE_H_
