// What the ZeroMQ server and its client share.

#ifndef BACKTAB_EXAMPLES_GALLERY_ZEROMQ_MESSAGES_H_
#define BACKTAB_EXAMPLES_GALLERY_ZEROMQ_MESSAGES_H_

#include <zmq.h>

#include <cstdio>
#include <cstdlib>
#include <string>
#include <string_view>

inline void Check(int result, const char* call) {
  if (result >= 0) return;
  std::fprintf(stderr, "%s: %s\n", call, zmq_strerror(zmq_errno()));
  std::exit(1);
}

inline void Send(void* socket, std::string_view text) {
  Check(zmq_send(socket, text.data(), text.size(), 0), "zmq_send");
}

inline std::string Receive(void* socket) {
  zmq_msg_t message;
  zmq_msg_init(&message);
  Check(zmq_msg_recv(&message, socket, 0), "zmq_msg_recv");
  std::string text(static_cast<const char*>(zmq_msg_data(&message)), zmq_msg_size(&message));
  zmq_msg_close(&message);
  return text;
}

#endif  // BACKTAB_EXAMPLES_GALLERY_ZEROMQ_MESSAGES_H_
