#include "fs/entry.h"

#include <fcntl.h>

#include <iterator>

#include "fs/hooks.h"
#include "system_call.h"

namespace kernel {
namespace {

// The directories that were looked up last. A path through them costs no call to the host.
constinit Ref<Entry> cached_directories[64];
constinit size_t next_cached = 0;

// By parent and name. They are apart because a file has an entry for each time that it is open.
constinit HashIndex<Entry> directories;
constinit HashIndex<Entry> files;

// A file's id may cost a call to the host, so removed entries are indexed only for a search.
constinit List<Entry, Entry> newly_removed;
constinit HashIndex<Entry> removed_by_file;

// Whether programs create files in this default directory of the root.
bool MayBeStored(std::string_view name) {
  return name == "tmp" || name == "etc" || name == ".program";
}

}  // namespace

Entry::Entry(Entry* parent, std::string_view name, Ref<Inode> inode) : inode_(std::move(inode)) {
  if (parent != nullptr) Attach(*parent, name);
}

Entry::~Entry() {
  Unlink();
  link_.Unlink();
  if (removed_) ReportChange(*this, kRemovedNameReleased);
}

bool Entry::IsHeldByRemovedName(FileId file) {
  while (Entry* const entry = newly_removed.PopFront()) {
    removed_by_file.Insert(*entry, entry->link_, entry->inode_->id().key());
  }
  for (const Entry& entry : removed_by_file.Find(file.key())) {
    if (entry.inode_->id() == file) return true;
  }
  return false;
}

void Entry::Attach(Entry& parent, std::string_view name) {
  parent_ = &parent;
  name_.clear();
  name_.append(name);
  (inode_->is_directory() ? directories : files).Insert(*this, link_, KeyOfName(&parent, name));
}

bool Entry::IsChild(const Entry& parent, std::string_view name) const {
  return parent_.get() == &parent && name_ == name;
}

String Entry::Path() const {
  size_t size = 0;
  for (const Entry* at = this; at->parent_; at = at->parent()) size += at->name_.size() + 1;
  String path(std::max<size_t>(size, 1), '/');
  for (const Entry* at = this; at->parent_; at = at->parent()) {
    size -= at->name_.size();
    std::copy(at->name_.begin(), at->name_.end(), &path[size--]);
  }
  if (removed()) path.append(" (deleted)");
  return path;
}

bool Entry::IsWithin(const Entry& ancestor) const {
  const Entry* at = this;
  while (at != nullptr && at != &ancestor) at = at->parent();
  return at != nullptr;
}

bool Entry::HasMoved() const {
  if (!parent_ || !may_move_ || is_default_ || !parent_->inode_->IsShared()) return false;
  uint64_t number = 0;
  const long found = parent_->inode_->NumberOf(name_, number);
  return found == -ENOENT || (found == 0 && number != inode_->id().inode);
}

Entry* Entry::FindDirectory(std::string_view name) {
  // A mount point's entry may cover an older one.
  Entry* newest = nullptr;
  for (Entry& child : directories.Find(KeyOfName(this, name))) {
    if (child.IsChild(*this, name)) newest = &child;
  }
  if (newest == nullptr || !newest->HasMoved()) return newest;
  newest->link_.Unlink();
  return nullptr;
}

bool Entry::HasFileEntry(std::string_view name) {
  for (const Entry& child : files.Find(KeyOfName(this, name))) {
    if (child.IsChild(*this, name)) return true;
  }
  return false;
}

long Entry::Lookup(std::string_view name, int intent, Ref<Entry>& child) {
  RETURN_IF_ERROR(inode_->Revalidate());
  if (Entry* const known = FindDirectory(name)) {
    if (!known->removed()) {
      child = known;
      return 0;
    }
    known->MarkRemoved();
  }
  if (removed_) return -ENOENT;
  if (defaults_ && intent != Inode::kNoOpen && (intent & O_CREAT) != 0) {
    // The caller decides what becomes of a default.
    if (Ref<Inode> found; defaults_->Lookup(name, Inode::kNoOpen, found) == 0) intent &= ~O_CREAT;
  }
  Ref<Inode> own;
  const long result = inode_->Lookup(name, intent, own);
  Ref<Inode> fallback;
  if (defaults_ && (result == -ENOENT || (result == 0 && own->is_directory()))) {
    defaults_->Lookup(name, Inode::kNoOpen, fallback);
  }
  if (result < 0 && !fallback) return result;

  Ref<Entry> found = MakeRef<Entry>(this, name, result == 0 ? own : fallback);
  found->is_default_ = is_default_ || result < 0;
  found->may_be_stored_ = parent_ ? may_be_stored_ : MayBeStored(name);
  if (result == 0 && own->is_directory()) {
    found->defaults_ = std::move(fallback);
    if (own->IsCacheable()) {
      cached_directories[next_cached++ % std::size(cached_directories)] = found;
    }
  }
  child = std::move(found);
  return 0;
}

bool Entry::HasDefaultDirectory(std::string_view name) {
  Ref<Inode> fallback;
  Ref<Entry> child;
  return defaults_ && defaults_->Lookup(name, Inode::kNoOpen, fallback) == 0 &&
         fallback->is_directory() && Lookup(name, Inode::kNoOpen, child) == 0 &&
         child->is_default();
}

long Entry::PrepareToAdd() {
  if (removed_) return -ENOENT;
  if (!is_stored_on_demand()) return 0;
  RETURN_IF_ERROR(parent_->PrepareToAdd());
  Status status;
  RETURN_IF_ERROR(inode_->Stat(status));
  Ref<Inode> stored;
  RETURN_IF_ERROR(parent_->inode_->Create(name_, status.mode | 0200, stored));
  defaults_ = std::exchange(inode_, stored);
  is_default_ = false;
  return 0;
}

void Entry::TakeChildren(std::string_view name, List<Entry, Entry>& taken) {
  for (HashIndex<Entry>* const index : {&directories, &files}) {
    for (Entry& child : index->Find(KeyOfName(this, name))) {
      if (!child.IsChild(*this, name)) continue;
      child.link_.Unlink();
      taken.PushBack(child);
    }
  }
}

void Entry::MarkRemoved() {
  removed_ = true;
  link_.Unlink();
  newly_removed.PushBack(*this);
  if (!inode_->is_directory()) return;
  // This may destroy the entry.
  for (Ref<Entry>& cached : cached_directories) {
    if (cached.get() == this) {
      cached = nullptr;
      return;
    }
  }
}

void Entry::ChildRemoved(std::string_view name) {
  List<Entry, Entry> gone;
  TakeChildren(name, gone);
  while (Entry* const child = gone.PopFront()) child->MarkRemoved();
}

void Entry::ChildRenamed(std::string_view name, Entry& to, std::string_view new_name,
                         bool exchange) {
  List<Entry, Entry> moved;
  List<Entry, Entry> replaced;
  TakeChildren(name, moved);
  to.TakeChildren(new_name, replaced);
  while (Entry* const child = moved.PopFront()) child->Attach(to, new_name);
  while (Entry* const child = replaced.PopFront()) {
    if (exchange) {
      child->Attach(*this, name);
    } else {
      child->MarkRemoved();
    }
  }
}

void Entry::Mount(Ref<Inode> root) {
  inode_ = std::move(root);
  is_mount_ = true;
  is_default_ = false;
  Retain();
}

}  // namespace kernel
