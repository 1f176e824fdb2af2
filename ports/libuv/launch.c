// Starts libuv's test runner as its build does: from a file, in a directory below the root.
#include <stdio.h>
#include <unistd.h>

int main(int argc, char** argv) {
  (void)argc;
  // The test process_title needs the room that this path takes.
  argv[0] = "/libuv/build/uv_run_tests_a";
  if (chdir("/libuv") == 0) execv(argv[0], argv);
  perror(argv[0]);
  return 1;
}
