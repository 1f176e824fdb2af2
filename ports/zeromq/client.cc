// Sends each TEXT as a ZeroMQ request, and prints the replies.
//
// usage: client ENDPOINT TEXT...
#include "messages.h"

int main(int argc, char** argv) {
  if (argc < 3) {
    std::fputs("usage: client ENDPOINT TEXT...\n", stderr);
    return 2;
  }
  void* context = zmq_ctx_new();
  void* socket = zmq_socket(context, ZMQ_REQ);
  Check(zmq_connect(socket, argv[1]), "zmq_connect");
  for (int i = 2; i < argc; ++i) {
    Send(socket, argv[i]);
    std::puts(Receive(socket).c_str());
  }
  Check(zmq_close(socket), "zmq_close");
  Check(zmq_ctx_term(context), "zmq_ctx_term");
}
