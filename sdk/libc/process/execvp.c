// POSIX has execvp run a file that is no program with the shell. posix_spawnp does not.
#define _GNU_SOURCE
#include <errno.h>
#include <stddef.h>
#include <unistd.h>

#pragma push_macro("weak_alias")
#undef weak_alias
#define weak_alias(name, alias)
static __attribute__((unused)) __typeof(execvp) Unused, AlsoUnused;
#define execvp Unused
#include <src/process/execvp.c>  // NOLINT(bugprone-suspicious-include)
#undef execvp

static int RunProgramOrScript(const char *path, char *const arguments[],
                              char *const environment[]) {
  execve(path, arguments, environment);
  if (errno != ENOEXEC) return -1;
  size_t count = 1;
  while (arguments[0] && arguments[count]) ++count;
  char *words[count + 2];
  words[0] = "/bin/sh";
  words[1] = (char *)path;
  for (size_t i = 1; i <= count; ++i) words[i + 1] = i < count ? arguments[i] : NULL;
  execve(words[0], words, environment);
  // That there is no shell must not look as if the file were missing.
  if (errno == ENOENT) errno = ENOEXEC;
  return -1;
}

static __typeof(execvpe) Search;
#define execve RunProgramOrScript
#define __execvpe Search
#define execvp AlsoUnused
#include <src/process/execvp.c>  // NOLINT(bugprone-suspicious-include)
#undef execvp
#pragma pop_macro("weak_alias")

weak_alias(Search, execvpe);

int execvp(const char *file, char *const arguments[]) { return Search(file, arguments, __environ); }
