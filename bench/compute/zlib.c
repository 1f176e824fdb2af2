// Compresses a file with zlib, decompresses it ten times, and prints its CRC-32 and compressed
// size, and the milliseconds that this took:
//
//   zlib FILE
#include <stdio.h>
#include <string.h>
#include <time.h>
#include <zlib.h>

enum { kMaxSize = 4 << 20, kDecompressions = 10 };

static Bytef original[kMaxSize];
static Bytef compressed[2 * kMaxSize];
static Bytef restored[kMaxSize];

static double Milliseconds(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return (double)now.tv_sec * 1e3 + (double)now.tv_nsec / 1e6;
}

int main(int argc, char** argv) {
  if (argc != 2) return 2;
  FILE* file = fopen(argv[1], "rb");
  if (file == NULL) {
    perror(argv[1]);
    return 1;
  }
  const uLong size = fread(original, 1, sizeof original, file);
  fclose(file);

  const double start = Milliseconds();
  uLong compressed_size = sizeof compressed;
  if (compress(compressed, &compressed_size, original, size) != Z_OK) return 1;
  for (int round = 0; round < kDecompressions; round++) {
    uLong restored_size = sizeof restored;
    if (uncompress(restored, &restored_size, compressed, compressed_size) != Z_OK) return 1;
  }
  const uLong crc = crc32(0, restored, size);
  printf("%lx/%lu %.3f\n", crc, compressed_size, Milliseconds() - start);
  return memcmp(original, restored, size) != 0;
}
