// The calls that link, remove and rename.

#include <fcntl.h>
#include <sys/inotify.h>

#include <algorithm>

#include "fs/hooks.h"
#include "fs/path_walk.h"
#include "system_call.h"

namespace kernel {
namespace {

constexpr unsigned kRenameNoReplace = 1;
constexpr unsigned kRenameExchange = 2;

// The file at the walk's name, or null. It keeps its identity when the name changes.
Ref<Entry> Identify(const PathWalk& walk) {
  Ref<Entry> entry;
  if (walk.Lookup(O_PATH, entry) == 0) entry->inode().id();
  return entry;
}

// The same if inotify needs it.
Ref<Entry> FindForReport(const PathWalk& walk) {
  return change_hook != nullptr ? Identify(walk) : nullptr;
}

bool HasFileEntry(const PathWalk& walk) { return walk.directory().HasFileEntry(walk.name()); }

// Reports an event about a name that the file no longer has.
void ReportFormerName(const PathWalk& walk, Inode& inode, uint32_t event) {
  ReportChange(*MakeRef<Entry>(&walk.directory(), walk.name(), &inode), event);
}

void ReportCreation(const PathWalk& walk) {
  if (const Ref<Entry> entry = FindForReport(walk)) ReportChange(*entry, IN_CREATE);
}

void ReportMove(const PathWalk& from, Entry& moved, Entry* replaced) {
  ReportFormerName(from, moved.inode(), IN_MOVED_FROM);
  ReportChange(moved, IN_MOVED_TO);
  if (replaced != nullptr) ReportChange(*replaced, kLinksChanged);
  ReportChange(moved, IN_MOVE_SELF);
}

bool IsMount(const Entry* entry) { return entry != nullptr && entry->is_mount(); }

// A trailing slash demands a directory. Returns 0 for one, else a negative errno.
long ExpectDirectory(const PathWalk& walk) {
  Ref<Entry> entry;
  RETURN_IF_ERROR(walk.Lookup(Inode::kNoOpen, entry));
  return entry->inode().is_directory() ? 0 : -ENOTDIR;
}

long CheckRename(const PathWalk& from, const PathWalk& to, unsigned flags) {
  const bool exchange = flags == kRenameExchange;
  if (flags != 0) {
    Ref<Entry> entry;
    RETURN_IF_ERROR(from.Lookup(Inode::kNoOpen, entry));
    const long found = to.Lookup(Inode::kNoOpen, entry);
    if (exchange) RETURN_IF_ERROR(found);
    if (!exchange && found == 0 && !entry->is_default()) return -EEXIST;
  }
  if (from.has_trailing_slash()) RETURN_IF_ERROR(ExpectDirectory(from));
  if (to.has_trailing_slash()) RETURN_IF_ERROR(ExpectDirectory(exchange ? to : from));
  if (!exchange && to.IsReserved()) {
    if (flags == kRenameNoReplace) return -EEXIST;
    if (const long found = ExpectDirectory(from); found < 0) {
      return found == -ENOTDIR ? -EISDIR : found;
    }
  }
  // A directory that contains the other end has an entry, since the other walk holds it.
  const Entry* const source = from.directory().FindDirectory(from.name());
  const Entry* const target = to.directory().FindDirectory(to.name());
  if (source != nullptr && to.directory().IsWithin(*source)) return -EINVAL;
  if (target != nullptr && from.directory().IsWithin(*target)) {
    Ref<Entry> entry;
    RETURN_IF_ERROR(from.Lookup(Inode::kNoOpen, entry));
    return exchange ? -EINVAL : -ENOTEMPTY;
  }
  return IsMount(source) || IsMount(target) ? -EBUSY : 0;
}

}  // namespace

SYSTEM_CALL(unlinkat, (int directory, UserAddress path, int flags)) {
  if ((flags & ~AT_REMOVEDIR) != 0) return -EINVAL;
  PathWalk walk;
  RETURN_IF_ERROR(walk.Start(directory, path));
  RETURN_IF_ERROR(walk.WalkToLast());
  if (flags == 0) {
    if (!walk.has_name() || walk.directory().FindDirectory(walk.name()) != nullptr) return -EISDIR;
    if (walk.has_trailing_slash()) RETURN_IF_ERROR(ExpectDirectory(walk));
  } else {
    if (walk.name() == ".") return -EINVAL;
    if (walk.name() == "..") return -ENOTEMPTY;
    if (walk.name().empty() || IsMount(walk.directory().FindDirectory(walk.name()))) return -EBUSY;
  }
  Ref<Entry> removed = FindForReport(walk);
  RETURN_IF_ERROR(walk.directory().inode().Remove(walk.name(), flags != 0));
  walk.directory().ChildRemoved(walk.name());
  if (removed) {
    if (flags == 0) ReportChange(*removed, kLinksChanged);
    const Ref<Inode> inode = &removed->inode();
    // If nothing else holds the file, its own watches end before its directory's hear of it.
    removed = nullptr;
    ReportFormerName(walk, *inode, IN_DELETE);
  }
  return 0;
}

SYSTEM_CALL(renameat2, (int directory, UserAddress path, int new_directory, UserAddress new_path,
                        unsigned flags)) {
  if (flags > kRenameExchange) return -EINVAL;
  const bool exchange = flags == kRenameExchange;
  PathWalk from;
  PathWalk to;
  RETURN_IF_ERROR(from.Start(directory, path));
  RETURN_IF_ERROR(from.WalkToLast());
  RETURN_IF_ERROR(to.Start(new_directory, new_path));
  RETURN_IF_ERROR(to.WalkToLast());
  RETURN_IF_ERROR(from.directory().PrepareToAdd());
  RETURN_IF_ERROR(to.directory().PrepareToAdd());
  Inode& source = from.directory().inode();
  Inode& target = to.directory().inode();
  if (source.volume() != target.volume()) return -EXDEV;
  if (!from.has_name()) return -EBUSY;
  if (!to.has_name()) return flags == kRenameNoReplace ? -EEXIST : -EBUSY;
  RETURN_IF_ERROR(CheckRename(from, to, flags));

  const bool is_observed = change_hook != nullptr || HasFileEntry(from) || HasFileEntry(to);
  const Ref<Entry> moved = is_observed ? Identify(from) : nullptr;
  const Ref<Entry> other = is_observed ? Identify(to) : nullptr;
  RETURN_IF_ERROR(source.Rename(from.name(), target, to.name(), exchange));
  // Nothing happens between two names of one file.
  if (moved && other && moved->inode().id() == other->inode().id()) return 0;
  from.directory().ChildRenamed(from.name(), to.directory(), to.name(), exchange);
  if (moved) ReportMove(from, *moved, exchange ? nullptr : other.get());
  if (other && exchange) ReportMove(to, *other, nullptr);
  return 0;
}

SYSTEM_CALL(linkat,
            (int directory, UserAddress path, int new_directory, UserAddress new_path, int flags)) {
  if ((flags & ~(AT_SYMLINK_FOLLOW | AT_EMPTY_PATH)) != 0) return -EINVAL;
  const int follow = (flags & AT_SYMLINK_FOLLOW) != 0 ? 0 : AT_SYMLINK_NOFOLLOW;
  Ref<Entry> source;
  RETURN_IF_ERROR(ResolvePath(directory, path, (flags & AT_EMPTY_PATH) | follow, source));
  PathWalk to;
  RETURN_IF_ERROR(to.Start(new_directory, new_path));
  RETURN_IF_ERROR(to.WalkToNewName(false));
  if (Ref<Entry> entry; to.Lookup(Inode::kNoOpen, entry) == 0 && !entry->is_default()) {
    return -EEXIST;
  }
  if (source->inode().volume() != to.directory().inode().volume()) return -EXDEV;
  if (source->inode().is_directory()) return -EPERM;
  if (!source->may_be_linked()) return -ENOENT;
  RETURN_IF_ERROR(to.directory().inode().Link(to.name(), *source));
  ReportChange(*source, kLinksChanged);
  ReportCreation(to);
  return 0;
}

SYSTEM_CALL(symlinkat, (UserAddress target_address, int directory, UserAddress path)) {
  String target;
  RETURN_IF_ERROR(CopyStringIn(target, target_address, kPathLimit));
  if (target.empty()) return -ENOENT;
  PathWalk walk;
  RETURN_IF_ERROR(walk.Start(directory, path));
  RETURN_IF_ERROR(walk.WalkToNewName(false));
  int depth = 0;
  for (const Entry* at = walk.directory().parent(); at != nullptr; at = at->parent()) ++depth;
  RETURN_IF_ERROR(walk.directory().inode().Symlink(walk.name(), target, depth));
  ReportCreation(walk);
  return 0;
}

SYSTEM_CALL(readlinkat, (int directory, UserAddress path, UserAddress buffer, int size)) {
  if (size <= 0) return -EINVAL;
  String text;
  RETURN_IF_ERROR(CopyStringIn(text, path, kPathLimit));
  const long not_a_link = text.empty() ? -ENOENT : -EINVAL;
  PathWalk walk;
  RETURN_IF_ERROR(walk.Start(directory, std::move(text), AT_EMPTY_PATH));
  Ref<Entry> entry;
  RETURN_IF_ERROR(walk.Resolve(false, Inode::kNoOpen, entry));
  if (entry->inode().type() != S_IFLNK) return not_a_link;
  String target;
  RETURN_IF_ERROR(entry->inode().ReadLink(target));
  const size_t count = std::min<size_t>(target.size(), size);
  RETURN_IF_ERROR(CopyOut(buffer, target.data(), count));
  return static_cast<long>(count);
}

}  // namespace kernel
