// Changes files with each kind of call, from two threads and a child, and prints its progress.
#define _GNU_SOURCE
#include <fcntl.h>
#include <pthread.h>
#include <stdio.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

static void *append(void *text) {
  FILE *file = fopen("d/it's a l\u00f6g", "a");
  fputs(text, file);
  fclose(file);
  return NULL;
}

int main(void) {
  if (mkdir("d", 0700) != 0) return 0;
  append("main");
  pthread_t thread;
  pthread_create(&thread, NULL, append, "thread");
  pthread_join(thread, NULL);
  for (int round = 0; round < 2; round++) {
    unlink("d/link");
    const int file = open("d/new", O_WRONLY | O_CREAT | O_TRUNC, 0600);
    pwrite(file, "data", 4, round);
    ftruncate(file, 10);
    posix_fallocate(file, 0, 20);
    fdatasync(file);
    rename("d/new", "d/file");
    fsync(open("d", O_RDONLY));
    fprintf(stderr, "round %d\n", round);
    // Its lines are longer natively.
    FILE *log = fopen("log", "a");
    fprintf(log, "%p\n", (void *)log);
    fclose(log);
    link("d/file", "d/link");
  }
  if (fork() == 0) {
    append("child");
    _exit(0);
  }
  wait(NULL);
  for (int round = 0; round < 2; round++) {
    write(open("d/new", O_WRONLY | O_CREAT | O_TRUNC | O_SYNC, 0600), "synced", 6);
  }
  write(open("d", O_TMPFILE | O_WRONLY, 0600), "unnamed", 7);
  symlink("file", "d/symlink");
  mkdir("d/d", 0700);
  rmdir("d/d");
  append("end");
}
