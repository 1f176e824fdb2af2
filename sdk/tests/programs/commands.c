// A tool of a build that runs commands. With one argument, it runs that and prints the status.
// With two, it gives commands streams that fail, and exits before its last commands.
// Without, it prints what it would print natively; its standard input must be three lines.
#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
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

static pid_t Spawn(char *command, int output, short flags) {
  posix_spawn_file_actions_t actions;
  posix_spawn_file_actions_init(&actions);
  posix_spawn_file_actions_adddup2(&actions, output, 1);
  posix_spawnattr_t attributes;
  posix_spawnattr_init(&attributes);
  posix_spawnattr_setflags(&attributes, flags);
  char *arguments[] = {"sh", "-c", command, NULL};
  pid_t child;
  if (posix_spawnp(&child, "sh", &actions, &attributes, arguments, environ) != 0) abort();
  return child;
}

static void Wait(const char *what, pid_t child) {
  int status;
  waitpid(child, &status, 0);
  Show(what, status);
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
  const pid_t child = Spawn("trap 'exit 9' TERM; echo; while :; do sleep 0.01; done", ends[1], 0);
  char byte;
  if (read(ends[0], &byte, 1) != 1) abort();
  kill(child, number);
  Wait("killed", child);
}

// Each job holds the command's output until the command has been waited for.
#define JOB "(until [ -e waited ] || [ ! -e tool ]; do sleep 0.01; done) 2>&- &"

static void Descendants(void) {
  Wait("null", Spawn(JOB, open("/dev/null", O_WRONLY), 0));
  Wait("append", Spawn("echo a; " JOB " test -s added",
                       open("added", O_WRONLY | O_CREAT | O_APPEND, 0600), 0));
  int ends[2];
  if (pipe2(ends, O_CLOEXEC) != 0) abort();
  Wait("killed", Spawn(JOB "printf %60000s; kill $$", ends[1], 0));
  static char bytes[1 << 16];
  printf("kept %d\n", (int)read(ends[0], bytes, sizeof bytes));
  const pid_t leader =
      Spawn("trap : TERM; sh -c 'echo; exec sleep 600'; exit $?", ends[1], POSIX_SPAWN_SETPGROUP);
  if (read(ends[0], bytes, 1) != 1) abort();
  kill(-leader, SIGTERM);
  Wait("group", leader);
  fclose(fopen("waited", "w"));
}

static void UnreadInput(void) {
  int ends[2], sockets[2];
  if (pipe(ends) != 0 || socketpair(AF_UNIX, SOCK_STREAM, 0, sockets) != 0) abort();
  const int file = fileno(tmpfile());
  const int pairs[][2] = {{ends[0], ends[1]}, {sockets[0], sockets[1]}, {file, file}};
  for (int i = 0; i < 3; ++i) {
    dprintf(pairs[i][1], "%5000s\nrest\n", "first");
    lseek(file, 0, SEEK_SET);
    dup2(pairs[i][0], 0);
    system("true");
    system("read line; echo command read $line");
    char rest[16];
    printf("left %d\n", (int)read(0, rest, sizeof rest));
  }
}

static void Inheritance(void) {
  signal(SIGHUP, SIG_IGN);
  umask(0);
  Show("ignored", system("umask; kill -HUP $$"));
}

int main(int count, char **arguments) {
  setvbuf(stdout, NULL, _IOLBF, 0);
  if (count > 2) {
    Wait("full", Spawn("echo lost", open("/dev/full", O_WRONLY), 0));
    dup2(open(".", O_RDONLY), 0);
    Show("directory", system("cat"));
    dup2(open("/dev/null", O_RDONLY), 0);
    Spawn("exec sleep 600", 1, 0);
    fputs("b\na\n", popen("sleep 0.2; sort; exit 3", "w"));
    return 0;
  }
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
  Descendants();
  Inheritance();
  Redirections();
  UnreadInput();
  execlp("sh", "name", "-c", "echo $0; exit 4", NULL);
  return 1;
}

// NOLINTEND(bugprone-command-processor)
