// A guestbook on port 8080 that keeps its entries in the Redis at REDIS_HOST and REDIS_PORT.
#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/time.h>

#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <string>
#include <string_view>

#include "examples/http/connection.h"
#include "examples/kv/client.h"

namespace {

constexpr uint16_t kPort = 8080;
constexpr size_t kMaxForm = 4096;

// Decodes a value of a form.
std::string Unescape(std::string_view text) {
  std::string plain;
  for (size_t i = 0; i < text.size(); i++) {
    if (text[i] == '%' && i + 2 < text.size()) {
      const std::string digits(text.substr(i + 1, 2));
      plain += static_cast<char>(std::strtol(digits.c_str(), nullptr, 16));
      i += 2;
    } else {
      plain += text[i] == '+' ? ' ' : text[i];
    }
  }
  return plain;
}

std::string AsHtml(std::string_view text) {
  std::string html;
  for (const char c : text) {
    html += c == '<' ? "&lt;" : c == '&' ? "&amp;" : std::string(1, c);
  }
  return html;
}

// Returns the value of the form's only field.
std::string ReadEntry(http::Connection& client) {
  std::string form(kMaxForm, '\0');
  size_t size = 0;
  while (size < kMaxForm) {
    const size_t count = client.ReadBody(&form[size], kMaxForm - size);
    if (count == 0) break;
    size += count;
  }
  form.resize(size);
  return Unescape(form.substr(form.find('=') + 1));
}

void Respond(http::Connection& client, std::string_view status, const std::string& content,
             http::Headers headers = {}) {
  const std::string page =
      "<!doctype html><title>Guestbook</title><link rel=stylesheet href=/static/style.css>"
      "<h1>Guestbook</h1>" +
      content;
  headers.insert({{"Content-Type", "text/html; charset=utf-8"}, {"Connection", "close"}});
  if (client.SendHead(status, headers, page.size())) client.SendBody(page);
}

void Serve(http::Connection& client, kv::Connection& store) {
  http::Request request;
  if (!client.Receive(&request)) return;
  std::printf("%s %s\n", request.method.c_str(), request.target.c_str());
  std::fflush(stdout);
  const bool adds = request.method == "POST";
  kv::Result<redis::Reply> reply = adds ? store.Call({"LPUSH", "entries", ReadEntry(client)})
                                        : store.Call({"LRANGE", "entries", "0", "99"});
  if (!reply.ok() || reply.value().type == redis::Reply::Type::kError) {
    Respond(client, "503 Service Unavailable", "<p>The database is down. <a href=/>Try again</a>");
  } else if (adds) {
    Respond(client, "303 See Other", "", {{"Location", "/"}});
  } else {
    std::string content =
        "<form method=post action=/><input name=entry aria-label=Entry maxlength=300 required>"
        "<button>Sign</button></form><ul>";
    for (const redis::Reply& entry : reply.value().elements) content += "<li>" + AsHtml(entry.text);
    Respond(client, "200 OK", content + "</ul>");
  }
}

}  // namespace

int main() {
  const char* host = std::getenv("REDIS_HOST");
  const char* port = std::getenv("REDIS_PORT");
  kv::Connection store(host != nullptr ? host : "localhost", port != nullptr ? port : "6379");
  std::signal(SIGPIPE, SIG_IGN);

  // This accepts IPv4 too. A node has both addresses, and nginx uses them in turn.
  const int listener = socket(AF_INET6, SOCK_STREAM, 0);
  const int on = 1;
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  sockaddr_in6 address = {};
  address.sin6_family = AF_INET6;
  address.sin6_port = htons(kPort);
  if (bind(listener, reinterpret_cast<sockaddr*>(&address), sizeof address) != 0 ||
      listen(listener, SOMAXCONN) != 0) {
    std::perror("guestbook: cannot listen");
    return 1;
  }
  std::printf("listening on port %d, with Redis at %s\n", kPort, store.name().c_str());
  std::fflush(stdout);
  for (;;) {
    const int socket = accept(listener, nullptr, nullptr);
    if (socket < 0) continue;
    // A client that loses power must not block all others.
    const timeval timeout = {10, 0};
    setsockopt(socket, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout);
    http::Connection client(socket);
    Serve(client, store);
  }
}
