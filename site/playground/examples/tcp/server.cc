// A TCP server that sends back what it receives, in capitals.
// Each client gets a thread.

#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cctype>
#include <cstdio>
#include <iostream>
#include <thread>

void Serve(int client) {
  char data[1024];
  for (ssize_t size = 0; (size = read(client, data, sizeof data)) > 0;) {
    std::cout << "Received " << size << " bytes.\n";
    for (ssize_t i = 0; i < size; ++i) {
      data[i] =
          static_cast<char>(std::toupper(static_cast<unsigned char>(data[i])));
    }
    if (send(client, data, size, MSG_NOSIGNAL) != size) break;
  }
  std::cout << "A client has left.\n";
  close(client);
}

int main() {
  const int listener = socket(AF_INET, SOCK_STREAM, 0);
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(7000);
  if (listener < 0 ||
      bind(listener, reinterpret_cast<sockaddr*>(&address), sizeof address) !=
          0 ||
      listen(listener, 16) != 0) {
    std::perror("cannot listen");
    return 1;
  }
  std::cout << "Listening on port 7000.\n";
  for (int client = 0; (client = accept(listener, nullptr, nullptr)) >= 0;) {
    std::cout << "A client has connected.\n";
    std::thread(Serve, client).detach();
  }
}
