// How the cost of the calls on names grows with the open files, and with the directories that the
// kernel itself keeps. See works.h.

#include <sys/syscall.h>

#include "members.h"

namespace bench {
namespace {

void ReportLifeOfFile() {
  Report([](uint64_t) {
    close(OpenFile("new"));
    MUST(rename("new", "old") == 0 && unlink("old") == 0);
  });
}

void ReportFirstEntry(const char* path) {
  Report([&](uint64_t) {
    // The buffers of C libraries differ in size, so this has its own.
    char buffer[512];
    const int directory = open(path, O_RDONLY | O_DIRECTORY);
    MUST(syscall(SYS_getdents64, directory, buffer, sizeof buffer) > 0);
    close(directory);
  });
}

void RenameBesideOpenFiles(int size) {
  const Scratch scratch;
  for (int i = 0; i < size; i++) OpenFile(NameOf(i));
  ReportLifeOfFile();
}

void StatBesideOpenDirectories(int size) {
  const Scratch scratch;
  for (int i = 0; i < size; i++) {
    MUST(mkdir(NameOf(i).c_str(), 0755) == 0 && open(NameOf(i).c_str(), O_RDONLY) >= 0);
  }
  OpenFile("own");
  Report([](uint64_t) { MUST(access("own", F_OK) == 0); });
}

void OpenAmongFifos(int size) {
  const Scratch scratch;
  for (int i = 0; i < size; i++) {
    MUST(mkfifo(NameOf(i).c_str(), 0644) == 0);
    OpenFile(NameOf(i));
  }
  Report([](uint64_t) { close(OpenFile(NameOf(0))); });
}

void RenameInMemory(int size) {
  const Scratch scratch("/dev/shm");
  CreateFiles(size);
  ReportLifeOfFile();
}

void ListMemory(int size) {
  const Scratch scratch("/dev/shm");
  CreateFiles(size);
  ReportFirstEntry(".");
}

void ListDescriptors(int size) {
  for (int i = 0; i < size; i++) MUST(dup(1) >= 0);
  ReportFirstEntry("/proc/self/fd");
}

}  // namespace
}  // namespace bench

int main(int argc, char** argv) {
  using namespace bench;
  return Main(
      argc, argv,
      {{"rename-open", 500, "Create, rename and unlink, beside open files", RenameBesideOpenFiles},
       {"stat-open", 500, "`access`, beside open directories", StatBesideOpenDirectories},
       {"fifo-open", 500, "Open a FIFO, among open FIFOs", OpenAmongFifos},
       {"shm-rename", 1000, "Create, rename and unlink, among files of /dev/shm", RenameInMemory},
       {"shm-first", 1000, "First entry of a directory in /dev/shm", ListMemory},
       {"proc-fd-first", 1000, "First entry of /proc/self/fd", ListDescriptors}});
}
