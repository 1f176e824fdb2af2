#include "fs/write_access.h"

#include <cerrno>

#include "system_call.h"

namespace kernel {
namespace {

constinit List<PathFile, PathFile> writers;
constinit List<PathFile, PathFile> programs;

long CheckAbsent(List<PathFile, PathFile>& files, Inode& inode) {
  for (const PathFile& file : files) {
    if (file.inode().volume() == inode.volume() && file.inode().id() == inode.id()) return -ETXTBSY;
  }
  return 0;
}

}  // namespace

long CheckWriteAccess(Inode& inode) { return CheckAbsent(programs, inode); }

void TakeWriteAccess(PathFile& file) { writers.PushBack(file); }

long DenyWriteAccess(PathFile& file) {
  RETURN_IF_ERROR(CheckAbsent(writers, file.inode()));
  programs.PushBack(file);
  return 0;
}

}  // namespace kernel
