// Creates processes or talks to one in a loop, and prints the microseconds per round.
//
// Usage: calls fork|spawn|pipe. `spawn` starts the program itself, by the path in argv[0].
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <string_view>

#include "rounds.h"

namespace {

void Reap(pid_t child) {
  int status = 0;
  Require(child > 0 && waitpid(child, &status, 0) == child && status == 0, "child process");
}

void MeasurePipes() {
  int requests[2];
  int replies[2];
  Require(pipe(requests) == 0 && pipe(replies) == 0, "pipe");
  char byte = 0;
  const pid_t child = fork();
  if (child == 0) {
    close(requests[1]);
    while (read(requests[0], &byte, 1) == 1) Require(write(replies[1], &byte, 1) == 1, "write");
    _exit(0);
  }
  Measure([&] {
    Require(write(requests[1], &byte, 1) == 1 && read(replies[0], &byte, 1) == 1, "round trip");
  });
  close(requests[1]);
  Reap(child);
}

}  // namespace

int main(int argc, char** argv) {
  const std::string_view operation = argc > 1 ? argv[1] : "exit";
  if (operation == "fork") {
    Measure([] {
      const pid_t child = fork();
      if (child == 0) _exit(0);
      Reap(child);
    });
  } else if (operation == "spawn") {
    Measure([argv] {
      char* const arguments[] = {argv[0], nullptr};
      pid_t child = 0;
      Require(posix_spawn(&child, argv[0], nullptr, nullptr, arguments, environ) == 0, "spawn");
      Reap(child);
    });
  } else if (operation == "pipe") {
    MeasurePipes();
  } else if (operation != "exit") {
    return 2;
  }
}
