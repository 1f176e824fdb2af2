// A durable register with a bug. A client sends a line to store it, or an empty line to read, and
// gets the stored line back.
#include <fcntl.h>
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

int main(void) {
  char value[64] = "";
  const int file = open("value", O_RDWR | O_CREAT, 0600);
  if (file < 0 || read(file, value, sizeof value) < 0) return 1;
  sync();
  const struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(7000)};
  const int listener = socket(AF_INET, SOCK_STREAM, 0);
  if (bind(listener, (const struct sockaddr *)&address, sizeof address) != 0) return 1;
  listen(listener, 8);
  for (;;) {
    FILE *const client = fdopen(accept(listener, NULL, NULL), "r");
    char line[sizeof value] = "";
    if (client == NULL) continue;
    if (fgets(line, sizeof line, client) != NULL && line[0] != '\n' && strchr(line, '\n') != NULL) {
      memcpy(value, line, sizeof value);
      if (pwrite(file, value, sizeof value, 0) != sizeof value) return 1;
      // The bug: without this variable, it answers before the value is durable.
      if (getenv("SYNC") != NULL && fsync(file) != 0) return 1;
    }
    const char *const reply = value[0] == '\0' ? "nil\n" : value;
    send(fileno(client), reply, strlen(reply), MSG_NOSIGNAL);
    fclose(client);
  }
}
