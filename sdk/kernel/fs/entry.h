// A name in the tree of directories, like Linux's dentry: it knows its parent, so `..` and absolute
// paths need no host. An entry exists while a call, an open file, a working directory, a child or
// the cache of directories refers to it, and follows renames meanwhile.
//
// A name of a directory has at most one entry. Other files have one for each lookup.

#ifndef BACKTAB_KERNEL_FS_ENTRY_H_
#define BACKTAB_KERNEL_FS_ENTRY_H_

#include <string_view>

#include "base/containers.h"
#include "base/hash_index.h"
#include "base/list.h"
#include "base/ref.h"
#include "fs/inode.h"

namespace kernel {

class Entry final : public RefCounted, public ListNode<Entry> {
 public:
  // Without a parent: the root, or a file that is in no directory.
  Entry(Entry* parent, std::string_view name, Ref<Inode> inode);
  ~Entry() override;

  // Whether an entry of the file is still in use after MarkRemoved.
  static bool IsHeldByRemovedName(FileId file);

  Inode& inode() const { return *inode_; }
  Entry* parent() const { return parent_.get(); }
  std::string_view name() const { return name_; }
  bool removed() const { return removed_ || inode_->Revalidate() < 0; }
  bool is_mount() const { return is_mount_; }

  // The absolute path, followed by " (deleted)" if the name has been removed.
  String Path() const;

  // Whether this is `ancestor` or lies below it.
  bool IsWithin(const Entry& ancestor) const;

  // Whether a process outside the kernel has renamed or removed this directory. It still works for
  // those that hold it, but its path and its parent are unknown. This asks the host.
  bool HasMoved() const;

  // Finds a child without following it. `intent` is as for Inode::Lookup.
  long Lookup(std::string_view name, int intent, Ref<Entry>& child);

  // The child directory of that name, if it has an entry.
  Entry* FindDirectory(std::string_view name);

  // Whether another kind of child of that name has an entry.
  bool HasFileEntry(std::string_view name);

  // Whether the name is a directory that only the defaults have.
  bool HasDefaultDirectory(std::string_view name);

  // Call this before a name is added to the directory. It creates /tmp or /etc on the disk if they
  // are only defaults so far.
  long PrepareToAdd();

  // Whether it comes from a parent's defaults, and whether the disk may have its own in its place.
  bool is_default() const { return is_default_; }
  bool is_stored_on_demand() const { return is_default_ && may_be_stored_; }

  // These tell the entries of children what has happened to their names.
  void ChildRemoved(std::string_view name);
  void ChildRenamed(std::string_view name, Entry& to, std::string_view new_name, bool exchange);
  void MarkRemoved();

  // For O_TMPFILE with O_EXCL: the file can never get a name.
  void ForbidLinks() { may_be_linked_ = false; }
  bool may_be_linked() const { return may_be_linked_; }

  // For a mount point and the directories above it, which the host need not have.
  void KeepInPlace() { may_move_ = false; }

  // Covers the directory with another for good.
  void Mount(Ref<Inode> root);

  // Names that the directory lacks are looked up in `defaults`.
  void set_defaults(Ref<Inode> defaults) { defaults_ = std::move(defaults); }

 private:
  void Attach(Entry& parent, std::string_view name);
  bool IsChild(const Entry& parent, std::string_view name) const;
  void TakeChildren(std::string_view name, List<Entry, Entry>& taken);

  Ref<Entry> parent_;
  String name_;
  Ref<Inode> inode_;
  Ref<Inode> defaults_;
  // Indexes it by its parent and name, or after MarkRemoved by its file.
  HashLink link_;
  bool removed_ = false;
  bool may_be_linked_ = true;
  bool may_move_ = true;
  bool is_mount_ = false;
  bool is_default_ = false;
  bool may_be_stored_ = false;
};

}  // namespace kernel

#endif  // BACKTAB_KERNEL_FS_ENTRY_H_
