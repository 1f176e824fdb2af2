#define _GNU_SOURCE
#include "word_command.h"

#include <errno.h>
#include <fcntl.h>
#include <spawn.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>
#include <wordexp.h>

// Limits the use of the stack.
enum { kMaxDepth = 100 };

static bool IsKeyword(const char *at, const char *keyword) {
  const size_t length = strlen(keyword);
  return strncmp(at, keyword, length) == 0 && strchr(" \t\n;)", at[length]);
}

// Finds `closer`, which is a parenthesis, a brace or a quote, outside of nested constructs.
static const char *FindCloser(const char *at, char closer, bool quoted, int depth) {
  if (depth == kMaxDepth) return NULL;
  // The patterns of a case statement end in a parenthesis that closes nothing.
  size_t open_cases = 0;
  for (bool starts_command = true, starts_word = true; at && *at; at = at ? at + 1 : NULL) {
    const char letter = *at;
    if (letter == closer && open_cases == 0) return at;
    if (closer == '`' && letter != '\\') continue;
    if (letter == '\\' && at[1]) {
      ++at;
    } else if (letter == '`' || letter == '"') {
      at = FindCloser(at + 1, letter, true, depth + 1);
    } else if (letter == '$' && at[1] == '(') {
      at = FindCloser(at + 2, ')', false, depth + 1);
    } else if (letter == '$' && at[1] == '{') {
      at = FindCloser(at + 2, '}', quoted, depth + 1);
    } else if (letter == '\'' && !quoted) {
      at = strchr(at + 1, '\'');
    } else if (closer != ')') {
      continue;
    } else if (letter == '#' && starts_word) {
      at += strcspn(at, "\n") - 1;
    } else if (letter == '(') {
      at = FindCloser(at + 1, ')', false, depth + 1);
    } else if (starts_command && IsKeyword(at, "case")) {
      ++open_cases;
    } else if (starts_command && open_cases > 0 && IsKeyword(at, "esac")) {
      --open_cases;
    }
    if (letter != ' ' && letter != '\t') starts_command = strchr(";&|{\n", letter);
    starts_word = strchr(" \t\n;&|(", letter);
  }
  return NULL;
}

const char *__end_of_command(const char *at) { return FindCloser(at, ')', false, 0); }

static int Spawn(pid_t *child, char *const *arguments, char *const *environment, int output,
                 bool shows_errors) {
  posix_spawn_file_actions_t actions;
  posix_spawn_file_actions_init(&actions);
  int error = posix_spawn_file_actions_adddup2(&actions, output, STDOUT_FILENO);
  if (!error && !shows_errors) {
    error = posix_spawn_file_actions_addopen(&actions, STDERR_FILENO, "/dev/null", O_WRONLY, 0);
  }
  if (!error) error = posix_spawn(child, "/bin/sh", &actions, NULL, arguments, environment);
  posix_spawn_file_actions_destroy(&actions);
  return error;
}

// Returns the wait status, or -1 if the shell does not start.
static int RunShell(char *options, const char *command, char *const *environment, bool shows_errors,
                    struct Text *output) {
  int ends[2];
  if (pipe2(ends, O_CLOEXEC) != 0) return -1;
  pid_t child = 0;
  char *const arguments[] = {"sh", options, "--", (char *)command, NULL};
  const int error = Spawn(&child, arguments, environment, ends[1], shows_errors);
  close(ends[1]);
  while (!error && !output->failed) {
    char block[1024];
    const ssize_t count = read(ends[0], block, sizeof block);
    if (count < 0 && errno == EINTR) continue;
    if (count <= 0) break;
    // Words cannot hold null bytes.
    for (ssize_t i = 0; i < count; ++i) __text_add(output, block + i, block[i] != '\0');
  }
  close(ends[0]);
  if (error) {
    errno = error;
    return -1;
  }
  int status = 0;
  while (waitpid(child, &status, 0) < 0 && errno == EINTR) continue;
  return status;
}

int __run_command(const char *command, const struct Variables *variables, int flags,
                  struct Text *output) {
  char *const *environment = variables->entries ? variables->entries : environ;
  const int status = RunShell("-c", command, environment, flags & WRDE_SHOWERR, output);
  if (status < 0) return WRDE_NOSPACE;
  // The status does not tell a failed command from a malformed one. With -n the shell only parses.
  if (status > 0 && output->length == 0 &&
      RunShell("-nc", command, environment, false, output) > 0) {
    return WRDE_SYNTAX;
  }
  size_t length = output->length;
  while (length > 0 && output->bytes[length - 1] == '\n') --length;
  __text_truncate(output, length);
  return 0;
}
