#include "shared/tty/devices.h"

#include "fs/context.h"
#include "process/process.h"
#include "process/terminal.h"
#include "shared/tty/pseudo_terminal.h"
#include "shared/tty/terminal_inode.h"

namespace kernel {
namespace {

// /dev/tty. Without a console, the first session has the host's streams if those are a terminal.
class ControllingInode final : public SyntheticInode {
 public:
  explicit ControllingInode(Ref<Inode> host_terminal)
      : SyntheticInode(kTerminalStatus.mode, kTerminalStatus.inode),
        host_terminal_(std::move(host_terminal)) {}

  long Stat(Status& status) override {
    status = kTerminalStatus;
    return 0;
  }

  long Open(Entry& entry, int flags, Ref<File>& file) override {
    if (Terminal* const terminal = ControllingTerminal()) return terminal->Open(entry, flags, file);
    if (!host_terminal_ || CurrentProcess().session != kFirstProcessId) return -ENXIO;
    return host_terminal_->Open(entry, flags, file);
  }

 private:
  Ref<Inode> host_terminal_;
};

// Covers the /dev that every kernel has.
class DeviceDirectory final : public SyntheticInode {
 public:
  DeviceDirectory(Inode& others, Terminal* console)
      : SyntheticInode(S_IFDIR, 0), others_(&others), console_(console) {}

  long Stat(Status& status) override { return others_->Stat(status); }

  long Lookup(std::string_view name, int intent, Ref<Inode>& child) override {
    if (name == "ptmx") {
      child = NewMultiplexerInode();
    } else if (name == "pts") {
      child = NewSlaveDirectory();
    } else if (name == "console" && console_ != nullptr) {
      child = MakeRef<TerminalInode>(*console_, 5, 1);
    } else {
      RETURN_IF_ERROR(others_->Lookup(name, intent, child));
      if (name == "tty") child = MakeRef<ControllingInode>(console_ == nullptr ? child : nullptr);
    }
    return 0;
  }

  long List(Vector<DirectoryEntry>& entries) override {
    if (console_ != nullptr) AddEntry(entries, "console", S_IFCHR);
    AddEntry(entries, "ptmx", S_IFCHR);
    AddEntry(entries, "pts", S_IFDIR);
    return others_->List(entries);
  }

 private:
  Ref<Inode> others_;
  Terminal* console_;
};

}  // namespace

Ref<Entry> AddTerminalDevices(Terminal* console) {
  Entry& devices = *RootDirectory().FindDirectory("dev");
  devices.Mount(MakeRef<DeviceDirectory>(devices.inode(), console));
  Ref<Entry> entry;
  if (console != nullptr) devices.Lookup("console", Inode::kNoOpen, entry);
  return entry;
}

// A call that Linux does not have. The C library makes it before it opens /dev/ptmx, so that the
// linker gives a program that uses pseudo-terminals a shared kernel.
SYSTEM_CALL(pseudo_terminals, ()) { return 0; }

}  // namespace kernel
