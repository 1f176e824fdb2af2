// The connection of a client or a supervisor to the build's runner. builder/build-runner/frames.ts
// describes the frames.

#ifndef BACKTAB_CROSS_FRAMES_H_
#define BACKTAB_CROSS_FRAMES_H_

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct Header {
  uint32_t type;
  uint32_t size;
};

// The socket.
extern int runner;

// Fails unless a runner listens there that has our rights and sees our files.
bool Connect(const char *path);

// A signal handler may call these. A failure is left to the next ReceiveAll, since the answer may
// have arrived already.
void Send(char type, const void *payload, size_t size);
void SendText(char type, const char *text);
void SendNumber(char type, uint32_t number);

// Fails if the runner has hung up.
bool ReceiveAll(void *bytes, size_t size);

#endif  // BACKTAB_CROSS_FRAMES_H_
