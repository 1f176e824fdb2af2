// A clock on Asio: one thread, and a coroutine for each connection.
//
//   clock PORT
//
// GET / is a page that shows the time of /times, a response that never ends: the time of day, each
// second, as server-sent events.

#include <asio.hpp>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <string>
#include <string_view>
#include <utility>

namespace {

using asio::ip::tcp;

constexpr std::string_view kPage =
    "<!doctype html><title>Clock</title><h1>Clock</h1><output></output>\n"
    "<script>new EventSource('times').onmessage = ({ data }) => {\n"
    "  document.querySelector('output').value = data;\n"
    "};</script>\n";

std::string Header(std::string_view status, std::string_view type) {
  return "HTTP/1.1 " + std::string(status) + "\r\nContent-Type: " + std::string(type) +
         "\r\nCache-Control: no-store\r\n";
}

std::string Whole(std::string_view status, std::string_view type, std::string_view body) {
  return Header(status, type) + "Content-Length: " + std::to_string(body.size()) + "\r\n\r\n" +
         std::string(body);
}

/** The times, until the client has gone. */
asio::awaitable<void> SendTimes(tcp::socket& socket) {
  const std::string header = Header("200 OK", "text/event-stream") + "Connection: close\r\n\r\n";
  co_await asio::async_write(socket, asio::buffer(header), asio::use_awaitable);
  asio::steady_timer timer(socket.get_executor(), std::chrono::steady_clock::now());
  for (;;) {
    const std::time_t now = std::time(nullptr);
    char text[sizeof("data: 23:59:59\n\n")];
    std::strftime(text, sizeof(text), "data: %H:%M:%S\n\n", std::gmtime(&now));
    co_await asio::async_write(socket, asio::buffer(std::string_view(text)), asio::use_awaitable);
    timer.expires_at(timer.expiry() + std::chrono::seconds(1));
    co_await timer.async_wait(asio::use_awaitable);
  }
}

/** Answers one request after the other; ends by the exception of a connection that was closed. */
asio::awaitable<void> Serve(tcp::socket socket) {
  std::string input;
  for (;;) {
    const std::size_t size = co_await asio::async_read_until(
        socket, asio::dynamic_buffer(input, 65536), "\r\n\r\n", asio::use_awaitable);
    const std::string request = input.substr(0, input.find("\r\n"));
    input.erase(0, size);
    if (request.starts_with("GET /times ")) {
      co_await SendTimes(socket);
      co_return;
    }
    std::string response;
    if (request.starts_with("GET / ")) {
      response = Whole("200 OK", "text/html", kPage);
    } else {
      response = Whole("404 Not Found", "text/plain", "There is only the clock at /.\n");
    }
    co_await asio::async_write(socket, asio::buffer(response), asio::use_awaitable);
  }
}

asio::awaitable<void> Listen(tcp::acceptor acceptor) {
  for (;;) {
    tcp::socket socket = co_await acceptor.async_accept(asio::use_awaitable);
    asio::co_spawn(acceptor.get_executor(), Serve(std::move(socket)), asio::detached);
  }
}

}  // namespace

int main(int argc, char** argv) {
  if (argc != 2) {
    std::fprintf(stderr, "usage: clock PORT\n");
    return 2;
  }
  asio::io_context context;
  const tcp::endpoint endpoint(tcp::v4(), static_cast<unsigned short>(std::atoi(argv[1])));
  tcp::acceptor acceptor(context, endpoint);
  std::printf("listening on port %s\n", argv[1]);
  std::fflush(stdout);
  asio::co_spawn(context, Listen(std::move(acceptor)), asio::detached);
  context.run();
}
