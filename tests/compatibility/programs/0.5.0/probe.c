// Reports as JSON what a program finds in its node. Without an argument, it serves that over HTTP.
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <backtab/assert.h>
#include <fcntl.h>
#include <netdb.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

// Adds a byte to a file, and syncs it. Returns the new size, or -1.
static long long Append(const char* path) {
  const int file = open(path, O_WRONLY | O_CREAT | O_APPEND, 0644);
  const long long size =
      write(file, "x", 1) == 1 && fsync(file) == 0 ? lseek(file, 0, SEEK_CUR) : -1;
  close(file);
  return size;
}

static void SyncOften(void) {
  for (int i = 0; i < 32; ++i) Append("/synced");
}

static long long SizeOf(const char* path) {
  struct stat status;
  return stat(path, &status) == 0 ? status.st_size : 0;
}

static int Listen(in_addr_t address, int port) {
  const int listener = socket(AF_INET, SOCK_STREAM, 0);
  const struct sockaddr_in place = {AF_INET, htons(port), {htonl(address)}};
  if (bind(listener, (const struct sockaddr*)&place, sizeof place) || listen(listener, 16)) abort();
  return listener;
}

static const char* AddressOf(const char* name) {
  const struct hostent* host = gethostbyname(name);
  return host == NULL ? "" : inet_ntoa(*(struct in_addr*)host->h_addr_list[0]);
}

static void Report(FILE* out, int argc, char** argv) {
  char text[256];
  fprintf(out, "{\"argv0\":\"%s\",\"args\":%d,\"env\":[", argv[0], argc - 1);
  for (char** each = environ; *each; ++each) {
    fprintf(out, "%s\"%.*s\"", each == environ ? "" : ",", (int)strcspn(*each, "="), *each);
  }
  fprintf(out, "],\"cwd\":\"%s\"", getcwd(text, sizeof text));
  gethostname(text, sizeof text);
  fprintf(out, ",\"hostname\":\"%s\"", text);
  snprintf(text, sizeof text, "%s.default.internal", getenv("HOSTNAME") ?: "node-1");
  fprintf(out, ",\"ipInDomain\":\"%s\"", AddressOf(text));
  fprintf(out, ",\"terminal\":[%d,%d,%d]", isatty(0), isatty(1), isatty(2));
  struct rlimit stack;
  getrlimit(RLIMIT_STACK, &stack);
  pthread_attr_t attributes;
  size_t thread_stack = 0;
  pthread_attr_init(&attributes);
  pthread_attr_getstacksize(&attributes, &thread_stack);
  fprintf(out, ",\"stack\":%llu,\"threadStack\":%zu", stack.rlim_cur, thread_stack);
  const time_t now = time(NULL);
  fprintf(out, ",\"time\":%lld,\"zone\":\"%s\"", (long long)now, localtime(&now)->tm_zone);
  struct timespec monotonic;
  clock_gettime(CLOCK_MONOTONIC, &monotonic);
  fprintf(out, ",\"monotonic\":%lld", (long long)monotonic.tv_sec);
  const mode_t mask = umask(0);
  umask(mask);
  fprintf(out, ",\"umask\":%u,\"processors\":%ld", mask, sysconf(_SC_NPROCESSORS_ONLN));
  fprintf(out, ",\"starts\":%lld,\"added\":%lld}\n", SizeOf("/starts"), SizeOf("/added"));
}

// `/sync` syncs, `/add` counts on the disk, `/head` returns the request, and `/exit` exits with 0.
static void Answer(int client, int argc, char** argv) {
  char head[4096] = "";
  for (size_t size = 0; strstr(head, "\r\n\r\n") == NULL; ++size) {
    if (size == sizeof head - 1 || read(client, head + size, 1) != 1) return (void)close(client);
  }
  const char* path = strchr(head, ' ') + 1;
  if (strncmp(path, "/sync", 5) == 0) SyncOften();
  const int failed = strncmp(path, "/add", 4) == 0 && Append("/added") < 0;
  FILE* out = fdopen(client, "w");
  fprintf(out, "HTTP/1.1 %s\r\n", failed ? "507 Insufficient Storage" : "200 OK");
  fputs("Connection: close\r\nContent-Type: text/plain\r\nX-Frame-Options: DENY\r\n", out);
  fputs("Cross-Origin-Opener-Policy: same-origin\r\n\r\n", out);
  if (strncmp(path, "/head", 5) == 0) {
    fputs(head, out);
  } else {
    Report(out, argc, argv);
  }
  fclose(out);
  if (strncmp(path, "/exit", 5) == 0) exit(0);
}

int main(int argc, char** argv) {
  const char* mode = argc > 1 ? argv[1] : "serve";
  const long long starts = Append("/starts");
  BACKTAB_SOMETIMES(argc > 9, "there are many arguments");
  if (strcmp(mode, "exit") == 0) return (int)strtol(argv[2], NULL, 10);
  if (strcmp(mode, "input") == 0) return getchar() != EOF;
  if (strcmp(mode, "abort") == 0) abort();
  if (strcmp(mode, "crash-child") == 0) return fork() == 0 ? (abort(), 1) : wait(NULL) < 0;
  if (strcmp(mode, "fail-first") == 0) return starts == 1 ? 3 : 0;
  while (strcmp(mode, "sleep") == 0) sleep(100000);
  if (strcmp(mode, "report") != 0) SyncOften();
  // This fails only after a fault has ended an earlier start.
  if (strcmp(mode, "fragile") == 0) return starts > 1;
  if (strcmp(mode, "serve") != 0) return Report(stdout, argc, argv), 0;
  const struct sockaddr_in udp = {AF_INET, htons(53)};
  if (bind(socket(AF_INET, SOCK_DGRAM, 0), (const struct sockaddr*)&udp, sizeof udp)) abort();
  Listen(INADDR_LOOPBACK, 81);
  const int listener = Listen(INADDR_ANY, 80);
  Report(stdout, argc, argv);
  fflush(stdout);
  for (;;) Answer(accept(listener, NULL, NULL), argc, argv);
}
