#define _GNU_SOURCE
#include "frames.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

int runner = -1;

// Whether another process has the same entry in /proc as this one.
static bool Shares(pid_t other, const char *entry) {
  char paths[2][64];
  struct stat status[2];
  snprintf(paths[0], sizeof *paths, "/proc/self/%s", entry);
  snprintf(paths[1], sizeof *paths, "/proc/%d/%s", (int)other, entry);
  return stat(paths[0], &status[0]) == 0 && stat(paths[1], &status[1]) == 0 &&
         status[0].st_dev == status[1].st_dev && status[0].st_ino == status[1].st_ino;
}

// Whether the runner has our rights and sees our files. A build can use sudo, chroot or unshare,
// and another user can take the path of a wrapper that has ended.
static bool IsRunnerOurs(void) {
  struct ucred peer;
  socklen_t size = sizeof peer;
  return getsockopt(runner, SOL_SOCKET, SO_PEERCRED, &peer, &size) == 0 && peer.uid == geteuid() &&
         Shares(peer.pid, "ns/mnt") && Shares(peer.pid, "root");
}

bool Connect(const char *path) {
  struct sockaddr_un address = {.sun_family = AF_UNIX};
  if (!*path || strlen(path) >= sizeof address.sun_path) return false;
  memcpy(address.sun_path, path, strlen(path));
  runner = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (connect(runner, (struct sockaddr *)&address, sizeof address) == 0 && IsRunnerOurs())
    return true;
  close(runner);
  return false;
}

static void SendBytes(const void *bytes, size_t size) {
  for (ssize_t sent; size > 0 && (sent = send(runner, bytes, size, MSG_NOSIGNAL)) > 0;) {
    bytes = (const char *)bytes + sent;
    size -= sent;
  }
}

void Send(char type, const void *payload, size_t size) {
  // A signal handler may send frames, too.
  sigset_t all, before;
  sigfillset(&all);
  sigprocmask(SIG_BLOCK, &all, &before);
  SendBytes(&(struct Header){type, size}, sizeof(struct Header));
  SendBytes(payload, size);
  sigprocmask(SIG_SETMASK, &before, NULL);
}

void SendText(char type, const char *text) { Send(type, text, strlen(text)); }

void SendNumber(char type, uint32_t number) { Send(type, &number, sizeof number); }

bool ReceiveAll(void *bytes, size_t size) {
  while (size > 0) {
    const ssize_t received = read(runner, bytes, size);
    if (received < 0 && errno == EINTR) continue;
    if (received <= 0) return false;
    bytes = (char *)bytes + received;
    size -= received;
  }
  return true;
}
