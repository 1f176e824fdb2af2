// Takes a size for a promise that a file has its data. Its argument names the way in which it
// writes.
#define _GNU_SOURCE
#include <fcntl.h>
#include <string.h>
#include <unistd.h>

int main(int argc, char **argv) {
  const char *way = argc > 1 ? argv[1] : "";
  static _Alignas(4096) char block[4096];
  const int file = open("data", O_RDWR | O_CREAT | (strcmp(way, "open") ? 0 : O_DIRECT), 0600);
  if (strcmp(way, "fcntl") == 0) fcntl(file, F_SETFL, O_DIRECT);
  const int promise = open("promise", O_RDWR | O_CREAT, 0600);
  if (lseek(promise, 0, SEEK_END) > 0) return read(file, block, sizeof block) <= 0 || !block[0];
  memset(block, 'd', sizeof block);
  write(file, block, sizeof block);
  if (strcmp(way, "range") == 0) sync_file_range(file, 0, 0, SYNC_FILE_RANGE_WRITE);
  ftruncate(promise, 1);
  fsync(promise);
}
