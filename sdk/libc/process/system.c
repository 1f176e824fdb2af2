// musl's system takes a shell for granted, but a disk may have none.
#include <stdlib.h>
#include <unistd.h>

static int RunInShell(const char *command);
#define system RunInShell
#include <src/process/system.c>  // NOLINT(bugprone-suspicious-include)
#undef system

int system(const char *command) {
  return command ? RunInShell(command) : access("/bin/sh", X_OK) == 0;
}
