// Makes the calls on files that its argument, a seed, chooses. Many of them fail or change nothing.
#define _GNU_SOURCE
#include <fcntl.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <unistd.h>

static uint64_t state;

static int Below(int count) {
  state = state * 6364136223846793005u + 1442695040888963407u;
  return (int)((state >> 33) % count);
}

static const char *Name(void) {
  static const char *const names[] = {"d/a", "d/b", "d/a.new", "d/sub/c"};
  return names[Below(4)];
}

static void Call(int *file, int other) {
  static const int flags[] = {O_CREAT,          O_CREAT | O_TRUNC,  O_TRUNC,
                              O_CREAT | O_EXCL, O_CREAT | O_APPEND, O_CREAT | O_TRUNC | O_SYNC};
  const char *name = Name();
  const char *second = Name();
  const int size = 5 * Below(4);
  const int choice = Below(6);
  switch (Below(18)) {
    case 0:
    case 1:
    case 2:
      close(*file);
      *file = open(name, O_RDWR | flags[choice], choice % 2 ? 0666 : 0644);
      break;
    case 3: {
      FILE *stream = fopen(name, choice < 4 ? "w" : "a");
      if (stream) fprintf(stream, "%d%s", size, choice % 2 ? "\n" : ""), fclose(stream);
      break;
    }
    case 4:
      write(*file, "abcdefghijklmno", size);
      break;
    case 5:
      pwrite(*file, "pqr\n", 4, size);
      break;
    case 6:
      ftruncate(*file, size);
      break;
    case 7:
      truncate(name, size);
      break;
    case 8:
      posix_fallocate(*file, choice, size);
      break;
    case 9:
      choice % 2 ? fsync(*file) : fdatasync(*file);
      break;
    case 10:
      rename(name, second);
      break;
    case 11:
      renameat2(AT_FDCWD, name, AT_FDCWD, second, choice % 2 ? RENAME_EXCHANGE : RENAME_NOREPLACE);
      break;
    case 12:
      unlink(name);
      break;
    case 13:
      choice < 4 ? mkdir("d/sub", 0700) : rmdir("d/sub");
      break;
    case 14:
      close(creat(name, 0600));
      break;
    case 15:
      choice % 2 ? sendfile(*file, other, &(off_t){0}, size)
                 : copy_file_range(other, &(off_t){0}, *file, NULL, size, 0);
      break;
    case 16:
      close(open(name, O_RDONLY | O_CREAT, 0600));
      break;
    default:
      fprintf(stderr, "round %d\n", size);
  }
}

int main(int argc, char **argv) {
  if (argc != 2 || mkdir("d", 0700) != 0) return 0;
  state = strtoul(argv[1], NULL, 10);
  const int source = open("d/source", O_RDWR | O_CREAT, 0600);
  write(source, "the bytes to copy", 17);
  int files[] = {-1, -1};
  for (int i = 0; i < 40; i++) Call(&files[Below(2)], source);
}
