// Usage: recording-server ADDRESS PORT FILE
//
// Answers requests from FILE, in which each response follows a line "PATH SIZE", and records them.
// The first response is the default. /requests?N gives the recorded requests from byte N on, with a
// null byte after each.
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <pthread.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

enum { kMaxResponses = 4096 };

static struct Response {
  char path[256];
  char* bytes;
  size_t size;
} responses[kMaxResponses];

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static char recorded[1 << 22];
static size_t recorded_size;

static void ReadResponses(const char* path) {
  FILE* file = fopen(path, "rb");
  if (!file) abort();
  char size[16];
  for (struct Response* next = responses; fscanf(file, "%255s %15s%*c", next->path, size) == 2;) {
    next->size = strtoul(size, NULL, 10);
    next->bytes = malloc(next->size);
    if (fread(next->bytes, next->size, 1, file) != 1) abort();
    if (++next == responses + kMaxResponses) abort();
  }
  fclose(file);
}

// Returns whether the whole request, with its body, has arrived.
static int ReadRequest(int client, char* request, size_t capacity) {
  for (size_t size = 0;;) {
    ssize_t count = read(client, request + size, capacity - 1 - size);
    if (count <= 0) return 0;
    size += count;
    request[size] = '\0';
    const char* end = strstr(request, "\r\n\r\n");
    const char* length = strcasestr(request, "Content-Length:");
    if (end && strlen(end + 4) >= (length ? strtoul(length + 15, NULL, 10) : 0)) return 1;
  }
}

static void SendRequests(int client, size_t start) {
  pthread_mutex_lock(&mutex);
  size_t size = recorded_size - start;
  pthread_mutex_unlock(&mutex);
  dprintf(client, "HTTP/1.1 200 OK\r\nContent-Length: %zu\r\n\r\n", size);
  send(client, recorded + start, size, 0);
}

static void Answer(int client, const char* request) {
  size_t size = strlen(request) + 1;
  pthread_mutex_lock(&mutex);
  if (recorded_size + size > sizeof recorded) abort();
  memcpy(recorded + recorded_size, request, size);
  recorded_size += size;
  pthread_mutex_unlock(&mutex);

  char path[256] = "";
  sscanf(request, "%*s %255[^? ]", path);
  const struct Response* found = responses;
  while (found->bytes && strcmp(found->path, path) != 0) found++;
  if (!found->bytes) found = responses;
  send(client, found->bytes, found->size, 0);
}

static void* Serve(void* argument) {
  int client = (int)(intptr_t)argument;
  char request[8192], start[16];
  while (ReadRequest(client, request, sizeof request)) {
    if (sscanf(request, "GET /requests?%15s", start) == 1) {
      SendRequests(client, strtoul(start, NULL, 10));
    } else {
      Answer(client, request);
    }
  }
  close(client);
  return NULL;
}

int main(int argc, char** argv) {
  if (argc != 4) return 2;
  ReadResponses(argv[3]);
  signal(SIGPIPE, SIG_IGN);
  struct sockaddr_in address = {.sin_family = AF_INET,
                                .sin_port = htons(strtol(argv[2], NULL, 10))};
  socklen_t size = sizeof address;
  inet_pton(AF_INET, argv[1], &address.sin_addr);
  int server = socket(AF_INET, SOCK_STREAM, 0);
  if (server < 0) return 1;
  if (bind(server, (struct sockaddr*)&address, size) != 0 || listen(server, 64) != 0) return 1;
  getsockname(server, (struct sockaddr*)&address, &size);
  dprintf(STDOUT_FILENO, "%d\n", ntohs(address.sin_port));
  for (;;) {
    pthread_t thread;
    // NOLINTNEXTLINE(performance-no-int-to-ptr)
    pthread_create(&thread, NULL, Serve, (void*)(intptr_t)accept(server, NULL, NULL));
    pthread_detach(thread);
  }
}
