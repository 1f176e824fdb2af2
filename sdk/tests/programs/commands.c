// A tool of a build that runs commands. With one argument, it runs that and prints the status.
// Without, it prints what it would print natively; its standard input must be three lines.
#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

// NOLINTBEGIN(bugprone-command-processor)

enum { kLines = 50000 };

static void Show(const char *what, int status) {
  if (status == -1) {
    printf("%s: failed\n", what);
  } else if (WIFEXITED(status)) {
    printf("%s: exit %d\n", what, WEXITSTATUS(status));
  } else {
    printf("%s: signal %d\n", what, WTERMSIG(status));
  }
}

static void ShowLine(FILE *file) {
  char line[100];
  fputs(fgets(line, sizeof line, file) ? line : "end\n", stdout);
}

static void Statuses(void) {
  printf("shell: %d\n", system(NULL) != 0);
  Show("exit", system("exit 7"));
  Show("high exit", system("exit 143"));
  Show("signal", system("kill -TERM $$"));
  Show("unknown", system("no-such-command 2>/dev/null"));
  Show("pclose", pclose(popen("exit 3", "r")));
}

static void Surroundings(void) {
  mkdir("inner", 0777);
  if (chdir("inner") != 0) abort();
  setenv("WORD", "caf\xe9", 1);
  unsetenv("HOME");
  umask(077);
  system("basename \"$(pwd -P)\"; printf %s \"$WORD\" | od -An -tx1; echo ${HOME-unset}; umask");
  FILE *file = fopen("script", "w");
  fputs("#!/bin/sh\necho from the script >result\n", file);
  fclose(file);
  chmod("script", 0700);
  Show("before", access("result", F_OK));
  Show("script", system("./script"));
  file = fopen("result", "r");
  ShowLine(file);
  system("echo appended >>result");
  ShowLine(file);
  fclose(file);
  if (chdir("..") != 0) abort();
  Show("nested", system("./tool './tool \"exit 5\"'"));
}

static void Order(void) {
  // Many writes are still in flight when the command is asked for.
  for (int i = 0; i < 5000; ++i) puts("own");
  system("echo command; echo error >&2");
  puts("own again");
  system("true");
  system("read line; echo command read $line");
  ShowLine(stdin);
}

static void Pipes(void) {
  FILE *const numbers = popen("seq 50000", "r");
  FILE *const sum = popen("cksum", "w");
  FILE *const waiting = popen("echo first; until [ -e go ]; do sleep 0.01; done; echo last", "r");
  ShowLine(waiting);
  int count = 0;
  for (char line[16]; fgets(line, sizeof line, numbers); ++count) fputs(line, sum);
  printf("all lines: %d\n", count == kLines);
  Show("reader", pclose(numbers));
  Show("writer", pclose(sum));
  fclose(fopen("go", "w"));
  ShowLine(waiting);
  ShowLine(waiting);
  pclose(waiting);

  FILE *const endless = popen("exec yes", "r");
  ShowLine(endless);
  Show("lost reader", pclose(endless));
  FILE *const late = popen("(sleep 0.05; echo background >/dev/stdout) &", "r");
  ShowLine(late);
  pclose(late);
  FILE *const deaf = popen("exec head -c1 >/dev/null", "w");
  signal(SIGPIPE, SIG_IGN);
  while (fputs("unread\n", deaf) >= 0) continue;
  pclose(deaf);
  signal(SIGPIPE, SIG_DFL);
}

static void Redirections(void) {
  const int output = dup(1), error = dup(2);
  const int file = open("log", O_WRONLY | O_CREAT, 0600);
  dup2(file, 1);
  dup2(file, 2);
  FILE *const sorted = popen("sort; echo error >&2; echo output", "w");
  puts("heading");
  fputs("b\na\n", sorted);
  pclose(sorted);
  puts("ending");
  dup2(output, 1);
  dup2(error, 2);
  dup2(open("log", O_RDONLY), 0);
  lseek(0, sizeof "heading", SEEK_SET);
  system("read line; echo command read $line");
  printf("offset %d\n", (int)lseek(0, 0, SEEK_CUR));
  system("cat; cat log");
  close(0);
  system("cat 2>/dev/null || echo closed");
}

static void Signals(int number) {
  int ends[2];
  if (pipe(ends) != 0) abort();
  posix_spawn_file_actions_t actions;
  posix_spawn_file_actions_init(&actions);
  posix_spawn_file_actions_adddup2(&actions, ends[1], 1);
  char *arguments[] = {"sh", "-c", "trap 'exit 9' TERM; echo; while :; do sleep 0.01; done", NULL};
  pid_t child;
  char byte;
  if (posix_spawnp(&child, "sh", &actions, NULL, arguments, environ) != 0) abort();
  if (read(ends[0], &byte, 1) != 1) abort();
  kill(child, number);
  int status;
  waitpid(child, &status, 0);
  Show("killed", status);
}

int main(int count, char **arguments) {
  setvbuf(stdout, NULL, _IOLBF, 0);
  if (count > 1) {
    Show("command", system(arguments[1]));
    return 0;
  }
  Statuses();
  Surroundings();
  Order();
  Pipes();
  Signals(SIGTERM);
  Signals(SIGKILL);
  Redirections();
  execlp("sh", "name", "-c", "echo $0; exit 4", NULL);
  return 1;
}

// NOLINTEND(bugprone-command-processor)
