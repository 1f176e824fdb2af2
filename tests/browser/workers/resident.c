// Uses a resource, prints a line, and waits for the end of its input.
//
//   resident uptime | memory MIB | file MIB | look | spin | trap
//   resident exec | fork COUNT   only with -DPROCESSES; each child writes 8 MiB
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum { kMebibyte = 1 << 20 };

static char* volatile kept;

static void Fill(int mebibytes) {
  kept = malloc((size_t)mebibytes * kMebibyte);
  memset(kept, 1, (size_t)mebibytes * kMebibyte);
}

int main(int argc, char** argv) {
  const char* way = argc > 1 ? argv[1] : "";
  const int count = argc > 2 ? (int)strtol(argv[2], NULL, 10) : 0;
  long result = 0;
  if (strcmp(way, "uptime") == 0) {
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    result = now.tv_sec * 1000 + now.tv_nsec / 1000000;
  } else if (strcmp(way, "memory") == 0) {
    Fill(count);
  } else if (strcmp(way, "file") == 0) {
    Fill(1);
    const int file = creat("/file", 0666);
    while (result < count && write(file, kept, kMebibyte) == kMebibyte) result++;
  } else if (strcmp(way, "look") == 0) {
    result = (access("/file", F_OK) == 0) + (getenv("SECRET") != NULL);
  } else if (strcmp(way, "trap") == 0) {
    __builtin_trap();
  }
#ifdef PROCESSES
  if (strcmp(way, "exec") == 0) {
    const int file = creat("/empty.wasm", 0777);
    if (write(file, "\0asm\1\0\0\0", 8) == 8 && close(file) == 0)
      result = execv("/empty.wasm", argv);
  }
  int filled[2];
  if (pipe(filled) != 0) return 1;
  if (strcmp(way, "fork") == 0) Fill(1);
  for (char byte = 0; strcmp(way, "fork") == 0 && result < count; result++) {
    const pid_t child = fork();
    if (child == 0) {
      Fill(8);
      if (write(filled[1], &byte, 1) == 1) pause();
    }
    if (child < 0 || read(filled[0], &byte, 1) != 1) break;
  }
#endif
  dprintf(1, "%ld\n", result);
  while (strcmp(way, "spin") == 0) kept = NULL;
  while (getchar() != EOF) continue;
}
