// Answers each ZeroMQ request with its text reversed. A proxy spreads the requests over four
// threads.
//
// usage: server ENDPOINT
#include <algorithm>
#include <thread>

#include "messages.h"

namespace {

constexpr char kWorkers[] = "inproc://workers";

[[noreturn]] void Work(void* context) {
  void* socket = zmq_socket(context, ZMQ_REP);
  Check(zmq_connect(socket, kWorkers), "zmq_connect");
  for (;;) {
    std::string text = Receive(socket);
    std::ranges::reverse(text);
    Send(socket, text);
  }
}

}  // namespace

int main(int argc, char** argv) {
  if (argc != 2) {
    std::fputs("usage: server ENDPOINT\n", stderr);
    return 2;
  }
  void* context = zmq_ctx_new();
  void* clients = zmq_socket(context, ZMQ_ROUTER);
  void* workers = zmq_socket(context, ZMQ_DEALER);
  Check(zmq_bind(clients, argv[1]), "zmq_bind");
  Check(zmq_bind(workers, kWorkers), "zmq_bind");
  for (int i = 0; i < 4; ++i) std::thread(Work, context).detach();
  std::printf("listening on %s\n", argv[1]);
  std::fflush(stdout);
  Check(zmq_proxy(clients, workers, nullptr), "zmq_proxy");
}
