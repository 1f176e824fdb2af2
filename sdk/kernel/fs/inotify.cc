// inotify. It reports the changes that go through this kernel, which in backtab are all changes.

#include <sys/inotify.h>
#include <sys/ioctl.h>

#include <algorithm>

#include "base/hash_index.h"
#include "fd/table.h"
#include "fs/hooks.h"
#include "fs/path_walk.h"
#include "system_call.h"

namespace kernel {
namespace {

// Linux's default for /proc/sys/fs/inotify/max_queued_events.
constexpr size_t kMostEvents = 16384;

// Linux's struct inotify_event, without the name.
struct EventHeader {
  int32_t watch;
  uint32_t mask;
  uint32_t cookie;
  uint32_t name_size;

  bool operator==(const EventHeader&) const = default;
};

struct Event : ListNode<>, Allocated {
  EventHeader header{};
  // Padded with NULs to a multiple of the header's size.
  String name;

  size_t size() const { return sizeof header + name.size(); }
};

class Inotify;

struct Watch : ListNode<>, Allocated {
  Inotify* owner = nullptr;
  FileId file;
  int number = 0;
  uint32_t mask = 0;
  HashLink by_file;
  HashLink by_number;
};

// The watches of all instances, by file and by number.
constinit HashIndex<Watch> watches;
constinit HashIndex<Watch> numbered_watches;
constinit uint32_t last_cookie = 0;

class Inotify final : public File {
 public:
  explicit Inotify(int flags) : File(Kind::kInotify, flags) {}

  ~Inotify() override {
    for (const Watch& watch : watches_) delete &watch;
    for (const Event& event : events_) delete &event;
  }

  long Add(FileId file, uint32_t mask) {
    for (Watch& watch : watches.Find(file.key())) {
      if (watch.owner != this || watch.file != file) continue;
      if ((mask & IN_MASK_CREATE) != 0) return -EEXIST;
      watch.mask = mask | ((mask & IN_MASK_ADD) != 0 ? watch.mask : 0);
      return watch.number;
    }
    auto* const watch = new Watch;
    watch->owner = this;
    watch->file = file;
    watch->number = ++last_number_;
    watch->mask = mask;
    watches_.PushBack(*watch);
    watches.Insert(*watch, watch->by_file, file.key());
    numbered_watches.Insert(*watch, watch->by_number, KeyOf(watch->number));
    return watch->number;
  }

  // Null if there is no such watch.
  const Watch* Find(int number) { return numbered_watches.Find(KeyOf(number)).front(); }

  void Remove(const Watch& watch) {
    Queue(watch.number, IN_IGNORED, 0, "");
    delete &watch;
  }

  void Queue(int watch, uint32_t mask, uint32_t cookie, std::string_view name) {
    if (count_ >= kMostEvents) {
      if (overflowed_) return;
      overflowed_ = true;
      Push({-1, IN_Q_OVERFLOW, 0, 0}, String());
      return;
    }
    String padded(name);
    constexpr size_t kUnit = sizeof(EventHeader);
    if (!name.empty()) padded.append(kUnit - name.size() % kUnit, '\0');
    const EventHeader header{watch, mask, cookie, static_cast<uint32_t>(padded.size())};
    const Event* const last = events_.back();
    if (last == nullptr || last->header != header || last->name != padded) {
      Push(header, std::move(padded));
    }
  }

  long Read(IoVector& vector) override {
    while (events_.empty()) RETURN_IF_ERROR(WaitFor(kReadable, "an inotify event"));
    for (const Event& event : events_) {
      if (event.size() > vector.remaining()) break;
      vector.CopyOut({reinterpret_cast<const uint8_t*>(&event.header), sizeof event.header});
      vector.CopyOut({reinterpret_cast<const uint8_t*>(event.name.data()), event.name.size()});
      if (event.header.mask == IN_Q_OVERFLOW) overflowed_ = false;
      --count_;
      delete &event;
    }
    return vector.DoneOr(-EINVAL);
  }

  int64_t Seek(int64_t, int) override { return 0; }

  long Ioctl(uint32_t request, UserAddress argument) override {
    if (request != FIONREAD) return -ENOTTY;
    size_t size = 0;
    for (const Event& event : events_) size += event.size();
    return User<int>(argument).Write(static_cast<int>(size));
  }

  Events Readiness(Events) override { return events_.empty() ? 0 : kReadable; }

 private:
  uint64_t KeyOf(int number) const {
    return uint64_t{reinterpret_cast<uintptr_t>(this)} << 32 | static_cast<uint32_t>(number);
  }

  void Push(EventHeader header, String name) {
    auto* const event = new Event;
    event->header = header;
    event->name = std::move(name);
    events_.PushBack(*event);
    ++count_;
    waiters().Notify(kReadable);
  }

  List<Watch> watches_;
  List<Event> events_;
  size_t count_ = 0;
  // Whether the queue holds an IN_Q_OVERFLOW.
  bool overflowed_ = false;
  int last_number_ = 0;
};

// `is_unlinked`: the event happened through an open file whose name is gone.
void Deliver(FileId file, uint32_t event, std::string_view name, bool is_unlinked = false) {
  const uint32_t cookie = (event & IN_MOVE) != 0 ? last_cookie : 0;
  for (const Watch& watch : watches.Find(file.key())) {
    if (watch.file != file || (watch.mask & event & IN_ALL_EVENTS) == 0) continue;
    if (is_unlinked && (watch.mask & IN_EXCL_UNLINK) != 0) continue;
    watch.owner->Queue(watch.number, event, cookie, name);
    if ((watch.mask & IN_ONESHOT) != 0) watch.owner->Remove(watch);
  }
}

// A file's watches end when it has no name, and nothing holds it by a name that it had: no open
// file, mapping, working directory or running program.
void EndWatchesIfGone(Inode& inode) {
  const FileId file = inode.id();
  if (watches.Find(file.key()).front() == nullptr) return;
  // A symbolic link's inode looks its name up again, which may be another file's by now.
  Status status;
  if (inode.Stat(status) == 0 && status.inode == file.inode && status.links > 0) return;
  if (Entry::IsHeldByRemovedName(file)) return;
  Deliver(file, IN_DELETE_SELF, "");
  for (const Watch& watch : watches.Find(file.key())) {
    if (watch.file == file) watch.owner->Remove(watch);
  }
}

void Report(Entry& entry, uint32_t event) {
  Inode& inode = entry.inode();
  const uint32_t kind = inode.is_directory() ? IN_ISDIR : 0;
  if (event == kRemovedNameReleased) {
    EndWatchesIfGone(inode);
  } else if (event == kLinksChanged) {
    Deliver(inode.id(), IN_ATTRIB | kind, "");
  } else if (event == IN_MOVE_SELF) {
    Deliver(inode.id(), event, "");
  } else {
    if (event == IN_MOVED_FROM) ++last_cookie;
    const bool is_about_name = (event & (IN_CREATE | IN_DELETE | IN_MOVE)) != 0;
    const bool is_unlinked =
        entry.removed() && !is_about_name && (event & (IN_ATTRIB | kAttributeSet)) == 0;
    const uint32_t mask = (event & ~kAttributeSet) | kind;
    // Neither a mount nor a file of memfd_create belongs to its parent's file system.
    if (entry.parent() != nullptr && entry.parent()->inode().volume() == inode.volume() &&
        !entry.is_mount()) {
      Deliver(entry.parent()->inode().id(), mask, entry.name(), is_unlinked);
    }
    if (!is_about_name) Deliver(inode.id(), mask, "", is_unlinked);
  }
}

long FindInotify(int descriptor, Ref<Inotify>& inotify) {
  const Ref<File> file = GetFile(descriptor);
  if (!file) return -EBADF;
  if (file->kind() != File::Kind::kInotify) return -EINVAL;
  inotify = static_cast<Inotify*>(file.get());
  return 0;
}

}  // namespace

SYSTEM_CALL(inotify_init1, (int flags)) {
  if ((flags & ~(IN_NONBLOCK | IN_CLOEXEC)) != 0) return -EINVAL;
  return Descriptors().Add(MakeRef<Inotify>(O_RDONLY | (flags & IN_NONBLOCK)),
                           (flags & IN_CLOEXEC) != 0);
}

SYSTEM_CALL(inotify_add_watch, (int descriptor, UserAddress path, uint32_t mask)) {
  constexpr uint32_t kKnown = IN_ALL_EVENTS | IN_UNMOUNT | IN_Q_OVERFLOW | IN_IGNORED | IN_ONLYDIR |
                              IN_DONT_FOLLOW | IN_EXCL_UNLINK | IN_MASK_CREATE | IN_MASK_ADD |
                              IN_ISDIR | IN_ONESHOT;
  if (mask == 0 || (mask & ~kKnown) != 0) return -EINVAL;
  Ref<Inotify> inotify;
  RETURN_IF_ERROR(FindInotify(descriptor, inotify));
  if ((mask & IN_MASK_ADD) != 0 && (mask & IN_MASK_CREATE) != 0) return -EINVAL;
  Ref<Entry> entry;
  const int follow = (mask & IN_DONT_FOLLOW) != 0 ? AT_SYMLINK_NOFOLLOW : 0;
  RETURN_IF_ERROR(ResolvePath(AT_FDCWD, path, follow, entry));
  if (entry->inode().is_directory()) {
    // Otherwise /tmp would change its identity with its first file.
    entry->PrepareToAdd();
  } else if ((mask & IN_ONLYDIR) != 0) {
    return -ENOTDIR;
  }
  change_hook = Report;
  return inotify->Add(entry->inode().id(), mask);
}

SYSTEM_CALL(inotify_rm_watch, (int descriptor, int number)) {
  Ref<Inotify> inotify;
  RETURN_IF_ERROR(FindInotify(descriptor, inotify));
  const Watch* const watch = inotify->Find(number);
  if (watch == nullptr) return -EINVAL;
  inotify->Remove(*watch);
  return 0;
}

}  // namespace kernel
