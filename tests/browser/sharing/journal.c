// An HTTP server that appends the path of each PUT or POST to the file /journal, and answers a GET
// with that file. It never answers the path /hang, and exits with status 3 at /exit. With the
// argument "job" it appends one line and exits, and with "cat" it copies its input.
#include <fcntl.h>
#include <netinet/in.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

enum { kMaxSockets = 256 };

static char buffer[1 << 22];

static void Append(int journal, const char* line) {
  if (dprintf(journal, "%s\n", line) < 0 || fsync(journal) != 0) abort();
  dprintf(STDOUT_FILENO, "stored %s\n", line);
}

// Returns whether the connection stays open.
static int Serve(int journal, int client) {
  char method[8];
  char path[64];
  ssize_t size = read(client, buffer, sizeof buffer - 1);
  if (size <= 0) return 0;
  buffer[size] = '\0';
  if (sscanf(buffer, "%7s %63s", method, path) != 2) return 0;
  if (strcmp(path, "/exit") == 0) exit(3);
  if (method[0] == 'P') Append(journal, path + 1);
  if (strcmp(path, "/hang") == 0) return 1;
  size = method[0] == 'P' ? 0 : pread(journal, buffer, sizeof buffer, 0);
  return dprintf(client, "HTTP/1.1 200 OK\r\nContent-Length: %zd\r\n\r\n%.*s", size, (int)size,
                 buffer) > 0;
}

int main(int argc, char** argv) {
  int journal = open("/journal", O_RDWR | O_CREAT | O_APPEND, 0644);
  if (journal < 0) return 1;
  if (argc > 1) {
    if (strcmp(argv[1], "job") == 0)
      Append(journal, "job");
    else
      while (fgets(buffer, sizeof buffer, stdin)) dprintf(STDOUT_FILENO, "%s", buffer);
    return 0;
  }
  signal(SIGPIPE, SIG_IGN);
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(80)};
  int listener = socket(AF_INET, SOCK_STREAM, 0);
  if (listener < 0 || bind(listener, (struct sockaddr*)&address, sizeof address) != 0 ||
      listen(listener, 64) != 0)
    return 1;
  struct pollfd sockets[kMaxSockets] = {{.fd = listener, .events = POLLIN}};
  for (int count = 1; poll(sockets, count, -1) > 0;) {
    for (int i = count - 1; i > 0; i--) {
      if (sockets[i].revents == 0 || Serve(journal, sockets[i].fd)) continue;
      close(sockets[i].fd);
      sockets[i] = sockets[--count];
    }
    if (sockets[0].revents != 0 && count < kMaxSockets)
      sockets[count++] = (struct pollfd){.fd = accept(listener, NULL, NULL), .events = POLLIN};
  }
  return 1;
}
