#include "fs/write_access.h"

#include <cerrno>

namespace kernel {
namespace {

constinit List<PathFile, PathFile> writers;
constinit HashIndex<PathFile> programs;

bool IsOn(const PathFile& file, Inode& inode) {
  return file.inode().volume() == inode.volume() && file.inode().id() == inode.id();
}

}  // namespace

long CheckWriteAccess(Inode& inode) {
  if (programs.empty()) return 0;
  for (const PathFile& program : programs.Find(inode.id().key())) {
    if (IsOn(program, inode)) return -ETXTBSY;
  }
  return 0;
}

// Writers are not indexed, since the id would cost each `open` a call to the host.
void TakeWriteAccess(PathFile& file) { writers.PushBack(file); }

long DenyWriteAccess(PathFile& file) {
  for (const PathFile& writer : writers) {
    if (IsOn(writer, file.inode())) return -ETXTBSY;
  }
  programs.Insert(file, file.link(), file.inode().id().key());
  return 0;
}

}  // namespace kernel
