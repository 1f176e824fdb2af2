#include "procfs/links.h"

#include "fs/context.h"
#include "fs/path_walk.h"
#include "fs/synthetic.h"
#include "process/process.h"
#include "procfs/text.h"

namespace kernel {
namespace {

// The target that stands for a file in no directory.
void AppendLabel(String& text, File& file) {
  if (file.kind() >= File::Kind::kEpoll) {
    static constexpr const char* kNames[] = {"[eventpoll]", "[eventfd]", "[timerfd]",
                                             "[signalfd]",  "inotify",   "[mqueue]"};
    Append(text, "anon_inode:");
    return Append(text,
                  kNames[static_cast<int>(file.kind()) - static_cast<int>(File::Kind::kEpoll)]);
  }
  Status status;
  file.Stat(status);
  if (S_ISCHR(status.mode)) return Append(text, "/dev/tty");
  Append(text, S_ISSOCK(status.mode) ? "socket:[" : "pipe:[");
  AppendNumber(text, status.inode);
  Append(text, "]");
}

// Those of a descriptor's link show its access mode.
uint32_t PermissionsOf(const File* file) {
  if (file == nullptr) return 0777;
  return (file->readable() ? 0500 : 0) | (file->writable() ? 0300 : 0);
}

class ProcessLink final : public SyntheticInode {
 public:
  ProcessLink(LinkKind kind, uint64_t number, Subject subject)
      : SyntheticInode(S_IFLNK | PermissionsOf(FileOf(subject)), number),
        kind_(kind),
        subject_(subject) {}

  long ReadLink(String& target) override {
    const Ref<Entry> entry = LinkedEntry();
    if (!entry) return -ENOENT;
    if (entry->parent() != nullptr || entry->inode().is_directory()) {
      target = entry->Path();
    } else {
      AppendLabel(target, *FileOf(subject_));
    }
    return 0;
  }

  Ref<Entry> LinkedEntry() override {
    const Thread* const thread = subject_.Find();
    if (thread == nullptr || IsZombie(*thread)) return nullptr;
    Process& process = thread->process;
    if (kind_ == LinkKind::kDescriptor) {
      File* const file = FileOf(subject_);
      return file != nullptr ? EntryOf(*file) : nullptr;
    }
    if (kind_ == LinkKind::kExecutable) {
      return process.executable ? EntryOf(*process.executable) : &FirstProgramEntry();
    }
    const ActingAs owner(process);
    return kind_ == LinkKind::kRoot ? &RootDirectory() : &WorkingDirectory();
  }

 private:
  LinkKind kind_;
  Subject subject_;
};

}  // namespace

Ref<Inode> NewProcessLink(LinkKind kind, uint64_t number, Subject subject) {
  return new ProcessLink(kind, number, subject);
}

File* FileOf(Subject subject) {
  const Thread* const thread = subject.Find();
  if (thread == nullptr || IsZombie(*thread)) return nullptr;
  return thread->process.descriptors.Find(subject.descriptor);
}

Entry& FirstProgramEntry() {
  static constinit Ref<Entry> first;
  if (first) return *first;
  constexpr std::string_view kDirectory = ".program";
  const std::string_view name = ProgramName(FirstArguments());
  Ref<Inode> generated;
  Ref<Inode> file;
  MachineRoot()->Lookup(kDirectory, Inode::kNoOpen, generated);
  generated->Lookup(name, Inode::kNoOpen, file);
  Ref<Entry> directory = &RootDirectory();
  RootDirectory().Lookup(kDirectory, O_DIRECTORY, directory);
  first = MakeRef<Entry>(directory.get(), name, file);
  return *first;
}

}  // namespace kernel
