#include "fs/context.h"

#include <fcntl.h>

#include "fs/devices.h"
#include "fs/host_inode.h"
#include "fs/path_walk.h"
#include "fs/synthetic.h"
#include "host/filesystem.h"
#include "process/arguments.h"
#include "process/process.h"

namespace kernel {
namespace {

constinit Ref<Entry> root;
constinit Vector<Ref<Entry>> disks;

// What the root has unless its disk has the name.
class RootDefaults final : public SyntheticInode {
 public:
  RootDefaults() : SyntheticInode(S_IFDIR | 0755, 1) {}

  long Lookup(std::string_view name, int intent, Ref<Inode>& child) override {
    if (name != "tmp") return MachineRoot()->Lookup(name, intent, child);
    child = MakeRef<SyntheticInode>(S_IFDIR | 01777, SyntheticNumber(1, name));
    return 0;
  }
};

Ref<Inode> EmptyDirectory(std::string_view path) {
  return MakeRef<SyntheticInode>(S_IFDIR | 0755, SyntheticNumber(0, path));
}

// Relative paths, such as ".", start at the root. Missing directories on the way are generated.
Ref<Entry> MountPoint(std::string_view path) {
  Ref<Entry> directory = root;
  for (size_t start = 0, end = 0; start < path.size(); start = end + 1) {
    end = std::min(path.find('/', start), path.size());
    const std::string_view name(path.data() + start, end - start);
    if (name.empty() || name == "." || name == "..") continue;
    Ref<Entry> child = directory->FindDirectory(name);
    const bool needs_lookup = !child && end < path.size();
    if (needs_lookup) directory->Lookup(name, O_DIRECTORY, child);
    if (!child || !child->inode().is_directory()) {
      child = MakeRef<Entry>(directory.get(), name, EmptyDirectory(path.substr(0, end)));
    }
    child->KeepInPlace();
    directory = child;
  }
  return directory;
}

void MountAll() {
  root = MakeRef<Entry>(nullptr, "", EmptyDirectory("/"));
  root->set_defaults(MakeRef<RootDefaults>());
  MountPoint("dev")->Mount(NewDeviceDirectory());

  const Vector<host::Preopen> preopens = host::GetPreopens();
  disks = Vector<Ref<Entry>>(preopens.size());
  // Shorter paths first, so that a disk is mounted before those within it.
  for (size_t size = 0, left = preopens.size(); left > 0; ++size) {
    for (size_t i = 0; i < preopens.size(); ++i) {
      const host::Preopen& preopen = preopens[i];
      if (preopen.path.size() != size) continue;
      disks[i] = MountPoint(preopen.path);
      disks[i]->Mount(NewHostRoot(preopen, i + 1));
      --left;
    }
  }
}

// Other hosts may name a directory that they do not provide.
Ref<Entry> FindInitialDirectory() {
  PathWalk walk;
  Ref<Entry> entry;
  const bool found = walk.Start(AT_FDCWD, InitialWorkingDirectory()) == 0 &&
                     walk.Resolve(true, O_DIRECTORY, entry) == 0 && entry->inode().is_directory();
  if (!found) entry = &RootDirectory();
  return entry;
}

}  // namespace

Entry& RootDirectory() {
  if (!root) MountAll();
  return *root;
}

Entry& WorkingDirectory() {
  Ref<Entry>& directory = CurrentProcess().working_directory;
  if (!directory) directory = FindInitialDirectory();
  return *directory;
}

void SetWorkingDirectory(Entry& directory) { CurrentProcess().working_directory = &directory; }

uint32_t& CreationMask() { return CurrentProcess().creation_mask; }

const Vector<Ref<Entry>>& Disks() {
  RootDirectory();
  return disks;
}

}  // namespace kernel
