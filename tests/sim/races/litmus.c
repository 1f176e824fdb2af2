// Runs one pattern on /f, which starts as "old", cuts its own power, and prints what is left.
#include <assert.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

static int Write(const char* path, int flags) {
  const int file = open(path, O_WRONLY | O_CREAT | flags, 0600);
  const ssize_t count = write(file, "new", 3);
  assert(count == 3);
  return file;
}

static void Run(const char* pattern) {
  if (strcmp(pattern, "truncate") == 0) close(Write("/f", O_TRUNC));
  if (strcmp(pattern, "unclosed") == 0) Write("/f", O_TRUNC);
  if (strcmp(pattern, "append") == 0) close(Write("/f", O_APPEND));
  if (strcmp(pattern, "unlink") == 0) unlink("/f");
  if (strcmp(pattern, "fallocate") == 0) posix_fallocate(open("/f", O_WRONLY), 0, 5);
  if (strcmp(pattern, "rename") == 0) {
    close(Write("/t", O_TRUNC));
    rename("/t", "/f");
  }
  if (strcmp(pattern, "commit") == 0) fsync(open("/", O_RDONLY));
  if (strcmp(pattern, "fsync") == 0) fsync(Write("/other", 0));
  if (strcmp(pattern, "fdatasync") == 0) fdatasync(Write("/other", 0));
  if (strcmp(pattern, "O_SYNC") == 0) Write("/other", O_SYNC);
  if (strcmp(pattern, "O_DSYNC") == 0) Write("/other", O_DSYNC);
}

int main(int count, char** words) {
  if (access("/other", F_OK) != 0) {
    Write("/other", 0);
    sync();
    for (int index = 1; index < count; index++) Run(words[index]);
    dprintf(open("/dev/antithesis/backtab", O_WRONLY), "power-off . 100\n");
    return 1;
  }
  FILE* const file = fopen("/f", "r");
  if (file == NULL) return printf("none") < 0;
  for (int byte = getc(file); byte != EOF; byte = getc(file)) putchar(byte == 0 ? '_' : byte);
  return fclose(file);
}
