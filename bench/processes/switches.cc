// Sends a byte to each of some workers in turn and waits for it to come back, and prints the
// microseconds per round trip. The workers share 128 MiB and inherit 64 MiB, of which they change a
// little for each message.
//
// Usage: switches [WORKERS]
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstdlib>
#include <vector>

#include "rounds.h"

int main(int argc, char** argv) {
  constexpr size_t kShared = 128 << 20;
  constexpr size_t kInherited = 64 << 20;
  auto* const shared = static_cast<char*>(
      mmap(nullptr, kShared, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0));
  Require(shared != MAP_FAILED, "mmap");
  std::vector<char> heap(kInherited, 'a');
  int replies[2];
  Require(pipe(replies) == 0, "pipe");
  std::vector<int> requests;
  char byte = 0;
  for (long left = argc > 1 ? std::strtol(argv[1], nullptr, 10) : 1; left > 0; --left) {
    int ends[2];
    Require(pipe(ends) == 0, "pipe");
    requests.push_back(ends[1]);
    const pid_t child = fork();
    Require(child >= 0, "fork");
    if (child == 0) {
      for (const int request : requests) close(request);
      for (size_t at = 0; read(ends[0], &byte, 1) == 1; at = (at + 4096) % (64 * 4096)) {
        shared[at] = ++heap[at * (kInherited / (64 * 4096))];
        Require(write(replies[1], &byte, 1) == 1, "write");
      }
      _exit(0);
    }
    close(ends[0]);
  }
  size_t next = 0;
  Measure([&] {
    const int request = requests[next++ % requests.size()];
    Require(write(request, &byte, 1) == 1 && read(replies[0], &byte, 1) == 1, "round trip");
  });
  for (const int request : requests) close(request);
  while (wait(nullptr) > 0) continue;
}
