// A log with two errors that both end it with status 1. It refuses zeros, which loses nothing, and
// it appends behind a cut record, which loses the later ones. Its argument adds a last line to
// both.
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

enum { kRecord = 700, kRecords = 12 };

static const char *Recover(int log, const char *record, off_t promised, int *count) {
  for (char found[kRecord]; read(log, found, kRecord) == kRecord; ++*count) {
    if (memchr(found, 0, kRecord)) return "the log needs a repair";
    if (memcmp(found, record, kRecord) != 0) break;
  }
  return *count < promised ? "records are lost" : NULL;
}

int main(int argc, char **argv) {
  const int log = open("log", O_RDWR | O_APPEND | O_CREAT, 0600);
  const int promises = open("promises", O_RDWR | O_CREAT, 0600);
  fsync(log);
  fsync(open(".", O_RDONLY));
  char record[kRecord] = {[kRecord - 1] = '\n'};
  memset(record, 'r', kRecord - 1);
  int count = 0;
  const char *error = Recover(log, record, lseek(promises, 0, SEEK_END), &count);
  if (error) {
    printf("%s after record %d\n%s", error, count, argc > 1 ? argv[1] : "");
    return 1;
  }
  while (count < kRecords) {
    write(log, record, kRecord);
    fsync(log);
    ftruncate(promises, ++count);
    fsync(promises);
  }
}
