#define _GNU_SOURCE
#include "supervisor.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "frames.h"

// A shell's status for a command that it has found and cannot run.
enum { kCannotRun = 126 };

// A node starts with this umask, whatever the client's is.
enum { kInitialMask = 022 };

// A list that ends with NULL.
struct Words {
  char **items;
  size_t count;
};

static const char *path = "";
static struct Words arguments, variables;
// The files that the runner has named for the standard streams.
static int files[3] = {-1, -1, -1};
// The writing end of relayed input, and how many bytes of it the runner awaits an answer for.
static int input_pipe = -1, offered;
static unsigned ignored_signals;
static bool has_own_group;
// Zero unless the command is running.
static pid_t command;

// Returns whether there were any.
static bool KillChildren(void) {
  FILE *const list = fopen("/proc/thread-self/children", "re");
  if (!list) return false;
  bool found = false;
  for (char word[16]; fscanf(list, "%15s", word) == 1;) {
    found = kill((pid_t)strtol(word, NULL, 10), SIGKILL) == 0 || found;
  }
  fclose(list);
  return found;
}

// The children of each killed process become ours.
static _Noreturn void KillAll(void) {
  if (command) kill(command, SIGKILL);
  while (KillChildren()) wait(NULL);
  _exit(0);
}

// Reports errno to the runner unless `succeeded`.
static void Require(bool succeeded, const char *subject) {
  if (succeeded) return;
  char *message;
  if (asprintf(&message, "%s: %s", subject, strerror(errno)) >= 0) SendText('!', message);
  KillAll();
}

// Returns the payload with a NUL behind it. The caller owns it.
static char *ReceiveFrame(struct Header *header) {
  if (!ReceiveAll(header, sizeof *header)) KillAll();
  char *const payload = calloc(header->size + 1, 1);
  if (!payload || !ReceiveAll(payload, header->size)) KillAll();
  return payload;
}

static int NumberIn(const char *payload) {
  uint32_t number;
  memcpy(&number, payload, sizeof number);
  return (int)number;
}

static void Append(struct Words *words, char *word) {
  char **const items = (char **)realloc((void *)words->items, (words->count + 2) * sizeof *items);
  Require(items, "malloc");
  words->items = items;
  items[words->count++] = word;
  items[words->count] = NULL;
}

// The runner opens the other end of an output through /proc.
static int OpenPipe(int stream) {
  int ends[2];
  Require(pipe2(ends, O_CLOEXEC) == 0, "pipe");
  if (stream != STDIN_FILENO) {
    close(ends[0]);
    return ends[1];
  }
  input_pipe = ends[1];
  // A pipe of one page is writable only when it is empty.
  Require(fcntl(input_pipe, F_SETPIPE_SZ, 1) > 0, "pipe");
  return ends[0];
}

static void OpenFile(int stream, const char *name, int flags) {
  files[stream] = open(name, flags | O_CLOEXEC);
  Require(files[stream] >= 0, name);
}

static void CloseInput(void) {
  close(input_pipe);
  input_pipe = -1;
}

static void OfferInput(const char *bytes, int size) {
  if (input_pipe < 0) return;
  if (size == 0) {
    CloseInput();
  } else if (write(input_pipe, bytes, size) == size) {
    offered = size;
  } else {
    SendNumber('t', 0);
  }
}

static void ReportTakenInput(void) {
  int unread = 0;
  ioctl(input_pipe, FIONREAD, &unread);
  SendNumber('t', offered - unread);
  offered = 0;
}

// Gives this process the command's standard streams, and tells the runner where they are.
static void ArrangeStreams(const char letters[3]) {
  int sources[3] = {-1, -1, -1};
  for (int stream = 0; stream < 3; ++stream) {
    const char letter = letters[stream];
    const int shared = letter == '=' ? sources[1] : letter == 'c' ? stream : letter - '0';
    sources[stream] = letter == 'p'   ? OpenPipe(stream)
                      : letter == 'f' ? files[stream]
                      : letter == 'n' ? open("/dev/null", O_RDWR | O_CLOEXEC)
                                      : fcntl(shared, F_DUPFD_CLOEXEC, 3);
  }
  for (int stream = 0; stream < 3; ++stream) {
    Require(dup3(sources[stream], stream, letters[stream] == 'c' ? O_CLOEXEC : 0) >= 0, "dup");
    close(sources[stream]);
  }
  // In a PID namespace, this can differ from getpid.
  char self[16] = "";
  Require(readlink("/proc/self", self, sizeof self - 1) > 0, "/proc/self");
  SendText('i', self);
}

static void SetMask(mode_t mask) { umask(mask == kInitialMask ? umask(0) | mask : mask); }

static void ReceiveRequest(void) {
  for (struct Header header = {0}; header.type != 'r';) {
    char *const payload = ReceiveFrame(&header);
    const uint32_t type = header.type;
    if (type == 'p') {
      path = payload;
    } else if (type == 'a' || type == 'e') {
      Append(type == 'a' ? &arguments : &variables, payload);
    } else {
      if (type == 'd') Require(chdir(payload) == 0, payload);
      if (type == 'm') SetMask(NumberIn(payload));
      if (type == 'n') ignored_signals = NumberIn(payload);
      if (type == 'g') has_own_group = true;
      if (type == 'f') OpenFile(STDIN_FILENO, payload, O_RDONLY);
      if (type == '1' || type == '2') OpenFile((int)type - '0', payload, O_WRONLY | O_APPEND);
      if (type == 'o') lseek(files[STDIN_FILENO], strtoll(payload, NULL, 10), SEEK_SET);
      if (type == 's') ArrangeStreams(payload);
      free(payload);
    }
  }
}

static _Noreturn void Execute(void) {
  // The client's handlers must not get a signal that is waiting. Of the ignored signals, only
  // SIGPIPE is the client's own choice.
  for (int number = 1; number < NSIG; ++number) {
    if (signal(number, SIG_DFL) == SIG_IGN && number != SIGPIPE) signal(number, SIG_IGN);
    if (number < 32 && (ignored_signals >> (number - 1) & 1)) signal(number, SIG_IGN);
  }
  if (has_own_group) setpgid(0, 0);
  sigset_t none;
  sigemptyset(&none);
  sigprocmask(SIG_SETMASK, &none, NULL);
  char *empty[] = {NULL};
  execve(path, arguments.items ? arguments.items : empty,
         variables.items ? variables.items : empty);
  fprintf(stderr, "backtab: cannot run %s: %s\n", path, strerror(errno));
  _exit(kCannotRun);
}

static void Reap(void) {
  int status;
  for (pid_t child; (child = waitpid(-1, &status, WNOHANG)) != 0;) {
    if (child < 0) {
      // No process is left. The runner closes first, since it may be sending a signal.
      shutdown(runner, SHUT_WR);
      return;
    }
    if (child != command) continue;
    command = 0;
    if (offered) ReportTakenInput();
    CloseInput();
    char offset[24];
    snprintf(offset, sizeof offset, "%lld", (long long)lseek(STDIN_FILENO, 0, SEEK_CUR));
    SendText('o', offset);
    SendNumber('x', status);
  }
}

_Noreturn void Supervise(void) {
  signal(SIGCHLD, SIG_DFL);
  prctl(PR_SET_CHILD_SUBREAPER, 1);
  sigset_t wanted;
  sigemptyset(&wanted);
  sigaddset(&wanted, SIGCHLD);
  const int children = signalfd(-1, &wanted, SFD_CLOEXEC);
  Require(children >= 0, "signalfd");
  ReceiveRequest();
  const pid_t child = fork();
  Require(child >= 0, "fork");
  if (child == 0) Execute();
  command = child;
  // A signal may come before the child has done this.
  if (has_own_group) setpgid(child, child);
  // A pipe must end when the command closes it. A file stays open for its offset.
  if (files[STDIN_FILENO] < 0) close(STDIN_FILENO);
  close(STDOUT_FILENO);
  close(STDERR_FILENO);
  for (;;) {
    struct pollfd ends[] = {
        {runner, POLLIN, 0}, {children, POLLIN, 0}, {offered ? input_pipe : -1, POLLOUT, 0}};
    if (poll(ends, 3, -1) < 0) continue;
    if (ends[2].revents) ReportTakenInput();
    struct signalfd_siginfo event;
    if (ends[1].revents && read(children, &event, sizeof event) > 0) Reap();
    if (!ends[0].revents) continue;
    struct Header header;
    char *const payload = ReceiveFrame(&header);
    if (header.type == 'x') _exit(0);
    if (header.type == '0') OfferInput(payload, (int)header.size);
    if (header.type == 'k' && command) kill(has_own_group ? -command : command, NumberIn(payload));
    free(payload);
  }
}
