#include "shared/tty/pseudo_terminal.h"

#include <algorithm>
#include <csignal>

#include "fs/path_file.h"
#include "procfs/text.h"
#include "shared/tty/terminal_inode.h"

namespace kernel {
namespace {

// Linux's default for kernel.pty.max, and its major number of slaves.
constexpr size_t kMostTerminals = 4096;
constexpr uint32_t kSlaveMajor = 136;

class PseudoTerminal final : public Terminal {
 public:
  explicit PseudoTerminal(size_t number) : number_(static_cast<uint32_t>(number)) {}

  uint32_t device() const override { return DeviceNumber(kSlaveMajor, number_); }

  long Open(Entry& entry, int flags, Ref<File>& file) override {
    if (locked_) return -EIO;
    was_opened_ = true;
    return Terminal::Open(entry, flags, file);
  }

 private:
  friend class MasterFile;

  bool slave_is_closed() const { return was_opened_ && open_files_ == 0; }

  Events MasterEvents() {
    return (discipline_.output().available().empty() ? 0 : kReadable) |
           (waiting_keys_.size() < kMostWaitingKeys ? kWritable : 0) |
           (slave_is_closed() ? POLLHUP : 0);
  }

  void Changed() override {
    if (master_ != nullptr) master_->waiters().Notify(MasterEvents());
  }

  uint32_t number_;
  File* master_ = nullptr;
  bool locked_ = true;
  bool was_opened_ = false;
};

// By number; null where it is free. A terminal is here while its master is open.
constinit Vector<PseudoTerminal*> terminals;

class MasterFile final : public PathFile {
 public:
  MasterFile(Entry& entry, int flags, size_t number)
      : PathFile(entry, flags), terminal_(MakeRef<PseudoTerminal>(number)) {
    terminal_->master_ = this;
    terminals[number] = terminal_.get();
  }

  ~MasterFile() override {
    terminals[terminal_->number_] = nullptr;
    terminal_->master_ = nullptr;
    terminal_->HangUp();
  }

  long Read(IoVector& vector) override {
    if (vector.remaining() == 0) return 0;
    OutputQueue& output = terminal_->discipline_.output();
    while (output.available().empty()) {
      if (terminal_->slave_is_closed()) return -EIO;
      RETURN_IF_ERROR(WaitFor(kReadable, "the output of a terminal"));
    }
    output.Drop(vector.CopyOut(output.available()));
    terminal_->Update();
    return vector.DoneOr(0);
  }

  long Write(IoVector& vector) override {
    Vector<uint8_t>& keys = terminal_->waiting_keys_;
    long result = 0;
    while (vector.remaining() > 0 && result == 0) {
      const size_t waiting = keys.size();
      if (waiting >= PseudoTerminal::kMostWaitingKeys) {
        result = WaitFor(kWritable, "room in a terminal");
        continue;
      }
      keys.resize(waiting +
                  std::min(vector.remaining(), PseudoTerminal::kMostWaitingKeys - waiting));
      vector.CopyIn(Bytes(keys).subspan(waiting));
      terminal_->Update();
    }
    return vector.DoneOr(result);
  }

  bool CanPoll() const override { return true; }
  Events Readiness(Events) override { return terminal_->MasterEvents(); }

  long Ioctl(uint32_t request, UserAddress argument) override {
    const User<int> number(argument);
    switch (request) {
      case TIOCGPTN:
        return number.Write(static_cast<int>(terminal_->number_));
      case TIOCGPTLCK:
        return number.Write(terminal_->locked_ ? 1 : 0);
      case TIOCSPTLCK: {
        int locks = 0;
        RETURN_IF_ERROR(number.Read(locks));
        terminal_->locked_ = locks != 0;
        return 0;
      }
      case TIOCSIG:
        if (argument != SIGINT && argument != SIGQUIT && argument != SIGTSTP) return -EINVAL;
        terminal_->SignalForeground(static_cast<int>(argument));
        return 0;
      case TIOCSCTTY:
        return TakeTerminal(*terminal_, readable());
      case FIONREAD:
        return number.Write(static_cast<int>(terminal_->discipline_.output().available().size()));
      case TCFLSH:
        return Flush(argument);
      case TCXONC:
        return -EINVAL;
      default:
        return terminal_->Ioctl(request, argument);
    }
  }

 private:
  // The master's input is the terminal's output.
  long Flush(UserAddress queue) {
    if (queue > TCIOFLUSH) return -EINVAL;
    if (queue != TCOFLUSH) terminal_->discipline_.output().Truncate(0);
    if (queue != TCIFLUSH) terminal_->waiting_keys_.clear();
    terminal_->Update();
    return 0;
  }

  Ref<PseudoTerminal> terminal_;
};

class MultiplexerInode final : public CharacterDevice {
 public:
  MultiplexerInode() : CharacterDevice(0666, 5, 2) {}

  long Open(Entry& entry, int flags, Ref<File>& file) override {
    const size_t number =
        std::find(terminals.begin(), terminals.end(), nullptr) - terminals.begin();
    if (number == kMostTerminals) return -ENOSPC;
    if (number == terminals.size()) terminals.push_back(nullptr);
    file = MakeRef<MasterFile>(entry, flags, number);
    return 0;
  }
};

String NameOf(size_t number) {
  String name;
  AppendNumber(name, number);
  return name;
}

class SlaveDirectory final : public SyntheticInode {
 public:
  SlaveDirectory() : SyntheticInode(S_IFDIR | 0755, kSlaveMajor) {}

  long Lookup(std::string_view name, int, Ref<Inode>& child) override {
    for (size_t number = 0; number < terminals.size(); ++number) {
      if (terminals[number] == nullptr || name != NameOf(number)) continue;
      child =
          MakeRef<TerminalInode>(*terminals[number], kSlaveMajor, static_cast<uint32_t>(number));
      return 0;
    }
    return -ENOENT;
  }

  long List(Vector<DirectoryEntry>& entries) override {
    for (size_t number = 0; number < terminals.size(); ++number) {
      if (terminals[number] != nullptr) AddEntry(entries, NameOf(number), S_IFCHR);
    }
    return 0;
  }
};

}  // namespace

Ref<Inode> NewMultiplexerInode() { return MakeRef<MultiplexerInode>(); }

Ref<Inode> NewSlaveDirectory() { return MakeRef<SlaveDirectory>(); }

}  // namespace kernel
