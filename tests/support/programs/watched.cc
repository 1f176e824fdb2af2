// A web server that counts its starts in a file that it never syncs. Its page has that count and
// two files of /www. With `greet` it speaks first, with `flood` it never stops sending, with `stay`
// it ignores SIGTERM, and with `job` it exits with the status in /www/a.
#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstdio>
#include <string>

namespace {

std::string Read(const std::string& path) {
  std::string text;
  if (FILE* file = std::fopen(path.c_str(), "r")) {
    for (int byte = 0; (byte = std::fgetc(file)) != EOF;) text += static_cast<char>(byte);
    std::fclose(file);
  }
  return text;
}

// Reports when the client's backpressure has arrived. Shorter pauses occur while data still flows.
void Flood(int client) {
  const char data[4096] = {};
  pollfd writable = {client, POLLOUT, 0};
  while (send(client, data, sizeof data, MSG_DONTWAIT) > 0 || errno == EAGAIN) {
    if (poll(&writable, 1, 500) == 0) dprintf(1, "blocked\n");
  }
}

}  // namespace

int main(int argc, char** argv) {
  const std::string way = argc > 1 ? argv[1] : "";
  if (way == "job") return Read("/www/a")[0] - '0';
  if (way == "stay") std::signal(SIGTERM, [](int) {});
  FILE* starts = std::fopen("/starts", "a");
  if (starts == nullptr) return 1;
  std::fputc('.', starts);
  std::fclose(starts);
  const std::string page =
      "start " + std::to_string(Read("/starts").size()) + ": " + Read("/www/a") + Read("/www/b");

  const int listener = socket(AF_INET, SOCK_STREAM, 0);
  sockaddr_in address = {};
  address.sin_family = AF_INET;
  address.sin_port = htons(80);
  if (bind(listener, reinterpret_cast<sockaddr*>(&address), sizeof address) != 0) return 1;
  listen(listener, 16);
  dprintf(1, "%s\n", page.c_str());
  for (;;) {
    const int client = accept(listener, nullptr, nullptr);
    if (client < 0) continue;
    char request[4096] = {};
    if (way == "flood") Flood(client);
    if (way == "greet" || read(client, request, sizeof request) > 0) {
      dprintf(client, "HTTP/1.0 200 OK\r\nContent-Type: text/html\r\nContent-Length: %zu\r\n\r\n%s",
              page.size(), page.c_str());
    }
    close(client);
  }
}
