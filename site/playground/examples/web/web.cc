// A web server. A node that listens on port 80 or 8080 gets a URL in this
// browser.

#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cstdio>
#include <iostream>
#include <string>

// Reads a request up to the empty line after its headers.
std::string ReadRequest(int client) {
  std::string request;
  char byte = 0;
  while (!request.ends_with("\r\n\r\n") && read(client, &byte, 1) == 1) {
    request += byte;
  }
  return request;
}

int main() {
  const int listener = socket(AF_INET, SOCK_STREAM, 0);
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(80);
  if (listener < 0 ||
      bind(listener, reinterpret_cast<sockaddr*>(&address), sizeof address) !=
          0 ||
      listen(listener, 16) != 0) {
    std::perror("cannot listen");
    return 1;
  }
  std::cout << "Listening on port 80.\n";

  int requests = 0;
  for (int client = 0; (client = accept(listener, nullptr, nullptr)) >= 0;
       close(client)) {
    const std::string request = ReadRequest(client);
    std::cout << request.substr(0, request.find('\r')) << '\n';
    std::string page = "<!doctype html><h1>Hello from C++</h1>";
    page += "<p>This is request " + std::to_string(++requests) + ". ";
    page += "<a href='/again'>Send another</a>";

    std::string response = "HTTP/1.1 200 OK\r\nContent-Type: text/html\r\n";
    response += "Content-Length: " + std::to_string(page.size()) + "\r\n";
    response += "Connection: close\r\n\r\n" + page;
    send(client, response.data(), response.size(), MSG_NOSIGNAL);
  }
}
