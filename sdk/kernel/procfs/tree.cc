// The inodes of the generated files (files.h), and of the directories that their paths imply.

#include <algorithm>
#include <string_view>

#include "fs/synthetic.h"
#include "host/simulator.h"
#include "process/process.h"
#include "process/standard_streams.h"
#include "process/terminal.h"
#include "procfs/executable.h"
#include "procfs/files.h"
#include "procfs/links.h"
#include "procfs/text.h"
#include "thread/thread.h"

namespace kernel {
namespace {

constexpr std::string_view kProcessPrefix = "/proc/#/";
constexpr std::string_view kTasksPrefix = "/proc/#/task/";

class Text final : public TextInode {
 public:
  Text(const GeneratedFile& file, uint64_t number, Subject subject)
      : TextInode(IsName(file.text) ? 0644 : 0444, number, file.path[1] == 'e'),
        pattern_(file.text),
        subject_(subject) {}

  long Revalidate() override { return subject_.Find() != nullptr ? 0 : -ENOENT; }

  // Only a thread's name can be written, and only by its own process.
  long Write(ConstBytes from, int64_t, MayUnlock) override {
    Thread* const thread = subject_.Find();
    if (thread == nullptr) return -ESRCH;
    if (&thread->process != &CurrentProcess()) return -EINVAL;
    SetThreadName(*thread, {reinterpret_cast<const char*>(from.data()), from.size()});
    return static_cast<long>(from.size());
  }

 private:
  static bool IsName(std::string_view pattern) { return pattern == "$n\n"; }

  void Generate(String& text) override { Expand(text, pattern_, subject_); }

  const char* pattern_;
  Subject subject_;
};

class SymbolicLink final : public SyntheticInode {
 public:
  SymbolicLink(const char* pattern, uint64_t number)
      : SyntheticInode(S_IFLNK | 0777, number), pattern_(pattern) {}

  long ReadLink(String& target) override {
    target.clear();
    Expand(target, pattern_, {});
    return 0;
  }

 private:
  const char* pattern_;
};

class Terminal final : public SyntheticInode {
 public:
  Terminal() : SyntheticInode(kTerminalStatus.mode, kTerminalStatus.inode) {}

  long Stat(Status& status) override {
    status = kTerminalStatus;
    return 0;
  }

  long Open(Entry&, int flags, Ref<File>& file) override { return OpenHostTerminal(flags, file); }
};

// The number that a name stands for, or -1.
int ParseNumber(std::string_view name) {
  if (name.size() > 9 || (name.size() > 1 && name[0] == '0')) return -1;
  int number = 0;
  for (const char digit : name) {
    if (digit < '0' || digit > '9') return -1;
    number = number * 10 + (digit - '0');
  }
  return number;
}

std::string_view NameOf(std::string_view component) {
  return component == kProgramComponent ? ProgramName(FirstArguments()) : component;
}

// /proc/PID/fd, which may have a million names.
class DescriptorListing final : public Listing {
 public:
  DescriptorListing(Subject subject, int end) : subject_(subject), end_(end) {}

  long Continue(Vector<DirectoryEntry>& entries) override {
    const Thread* const owner = subject_.Find();
    if (owner == nullptr || IsZombie(*owner)) return 0;
    while (next_ < end_ && owner->process.descriptors.Find(next_) == nullptr) ++next_;
    if (next_ == end_) return 0;
    AddEntry(entries, "", S_IFLNK);
    AppendNumber(entries.back().name, next_++);
    return 0;
  }

 private:
  const Subject subject_;
  int next_ = 0;
  const int end_;
};

class Directory final : public SyntheticInode {
 public:
  // `prefix` is how the paths of its files begin, with the final slash.
  Directory(std::string_view prefix, uint64_t number, Subject subject)
      : SyntheticInode(S_IFDIR | (prefix == "/etc/" ? 0755 : 0555), number),
        prefix_(prefix),
        number_(number),
        subject_(subject) {}

  long Lookup(std::string_view name, int, Ref<Inode>& child) override {
    for (const GeneratedFile& file : GeneratedFiles()) {
      const std::string_view component = ComponentOf(file);
      Subject subject = subject_;
      if (component.empty() || !Matches(component, name, subject)) continue;
      const uint64_t number = SyntheticNumber(number_, name);
      switch (TypeOf(file, component)) {
        case S_IFDIR: {
          const std::string_view prefix(file.path, prefix_.size() + component.size() + 1);
          child = new Directory(prefix_ == kTasksPrefix ? kProcessPrefix : prefix, number, subject);
          break;
        }
        case S_IFCHR:
          child = new Terminal;
          break;
        case S_IFLNK:
          if (file.text[0] == kLinkMark) {
            child = new SymbolicLink(file.text + 1, number);
          } else {
            child = NewProcessLink(static_cast<LinkKind>(file.text[1]), number, subject);
          }
          break;
        default:
          if (file.text[0] == '\0') {
            child = FirstProgramFile(number);
          } else {
            child = new Text(file, number, subject);
          }
      }
      return 0;
    }
    return -ENOENT;
  }

  long Stat(Status& status) override {
    SyntheticInode::Stat(status);
    const Thread* const thread = subject_.thread != 0 ? subject_.Find() : nullptr;
    if (thread == nullptr) return 0;
    // Programs take these for a process's start and its number of threads.
    status.accessed = status.modified = status.changed = ToTimespec(BootTime() + thread->started);
    if (prefix_ == kTasksPrefix) status.links += CountThreadsAndZombie(thread->process);
    return 0;
  }

  long Revalidate() override {
    if (subject_.Find() != nullptr) return 0;
    const bool is_process = prefix_ == kProcessPrefix && !subject_.is_task;
    return is_process || prefix_ == kTasksPrefix ? -ESRCH : -ENOENT;
  }

  long StartListing(Ref<Listing>& listing) override {
    const Thread* const owner = subject_.Find();
    if (owner == nullptr) return -ENOENT;
    for (const GeneratedFile& file : GeneratedFiles()) {
      if (!ComponentOf(file).starts_with(kDescriptorComponent)) continue;
      listing = MakeRef<DescriptorListing>(subject_, owner->process.descriptors.size());
    }
    return 0;
  }

  long List(Vector<DirectoryEntry>& entries) override {
    const Thread* const owner = subject_.Find();
    if (owner == nullptr) return -ENOENT;
    Process& process = owner->process;
    std::string_view previous;
    for (const GeneratedFile& file : GeneratedFiles()) {
      const std::string_view component = ComponentOf(file);
      if (component.empty() || component == previous) continue;
      previous = component;
      const auto add = [&](int number) {
        DirectoryEntry entry = {String(), TypeOf(file, component)};
        if (number < 0) {
          entry.name.append(NameOf(component));
        } else {
          if (component[0] == kProcessorComponent) kernel::Append(entry.name, "cpu");
          AppendNumber(entry.name, number);
        }
        entries.push_back(std::move(entry));
      };
      if (component[0] == kThreadComponent) {
        add(process.id);
        for (const Thread& thread : process.threads) {
          if (thread.id != process.id) add(thread.id);
        }
      } else if (component[0] == kProcessComponent) {
        for (const Process* const listed : Processes()) add(listed->id);
      } else if (component[0] == kProcessorComponent) {
        for (int number = 0; number < host::ProcessorCount(); ++number) add(number);
      } else {
        add(-1);
      }
    }
    return 0;
  }

 private:
  // The component of the file's path that lies in this directory; empty if there is none.
  std::string_view ComponentOf(const GeneratedFile& file) const {
    std::string_view rest = file.path;
    if (!rest.starts_with(prefix_) || (subject_.is_task && rest.starts_with(kTasksPrefix)))
      return {};
    rest.remove_prefix(prefix_.size());
    rest.remove_suffix(rest.size() - std::min(rest.find('/'), rest.size()));
    return rest;
  }

  uint32_t TypeOf(const GeneratedFile& file, std::string_view component) const {
    if (file.path[prefix_.size() + component.size()] == '/') return S_IFDIR;
    if (file.text == nullptr) return S_IFCHR;
    return file.text[0] == kLinkMark || file.text[0] == kProcessLinkMark ? S_IFLNK : S_IFREG;
  }

  // Notes in `subject` the number that the name stands for.
  static bool Matches(std::string_view component, std::string_view name, Subject& subject) {
    const int number = ParseNumber(name);
    switch (component[0]) {
      // As on Linux, /proc does not list the id of any but a main thread, yet finds it.
      case kProcessComponent:
      case kThreadComponent: {
        const Thread* const outer = subject.Find();
        const Thread* const thread = number > 0 ? FindThreadOrZombie(number) : nullptr;
        if (outer == nullptr || thread == nullptr) return false;
        const bool is_task = component[0] == kThreadComponent;
        subject = {.thread = number, .started = thread->started, .is_task = is_task};
        return !is_task || &thread->process == &outer->process;
      }
      case kDescriptorComponent:
        subject.descriptor = number;
        return FileOf(subject) != nullptr;
      case kProcessorComponent: {
        if (name.size() <= 3 || !name.starts_with("cpu")) return false;
        name.remove_prefix(3);
        const int processor = ParseNumber(name);
        return processor >= 0 && processor < host::ProcessorCount();
      }
      default:
        return name == NameOf(component);
    }
  }

  std::string_view prefix_;
  uint64_t number_;
  Subject subject_;
};

}  // namespace

Ref<Inode> MachineRoot() { return new Directory("/", 1, {}); }
Ref<Inode> MachineDevices() { return new Directory("dev/", 2, {}); }

}  // namespace kernel
