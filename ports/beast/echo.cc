// beast-echo PORT: a WebSocket server that sends every message back, with a thread for each client.

// Boost 1.74 uses std::exchange without including its header.
#include <utility>

// The blank line keeps that order.
#include <boost/asio/ip/tcp.hpp>
#include <boost/beast/core.hpp>
#include <boost/beast/websocket.hpp>
#include <cstdio>
#include <string>
#include <thread>

namespace {

using boost::asio::ip::tcp;

void Echo(tcp::socket socket) {
  boost::beast::websocket::stream<tcp::socket, false> stream(std::move(socket));
  boost::beast::error_code error;
  stream.accept(error);
  while (!error) {
    boost::beast::flat_buffer message;
    stream.read(message, error);
    if (error) break;
    stream.text(stream.got_text());
    stream.write(message.data(), error);
  }
}

}  // namespace

int main(int argc, char** argv) try {
  if (argc != 2) {
    std::fputs("usage: beast-echo PORT\n", stderr);
    return 2;
  }
  boost::asio::io_context context;
  tcp::acceptor acceptor(context, {tcp::v4(), static_cast<unsigned short>(std::stoi(argv[1]))});
  std::printf("listening on port %s\n", argv[1]);
  std::fflush(stdout);
  while (true) std::thread(Echo, acceptor.accept()).detach();
} catch (const std::exception& error) {
  std::fprintf(stderr, "beast-echo: %s\n", error.what());
  return 1;
}
