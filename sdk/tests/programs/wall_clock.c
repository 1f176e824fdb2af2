// Reads the wall clock in two threads and two processes, and compares it with the times of a file.
#include <fcntl.h>
#include <pthread.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

enum { kReaders = 3, kReadings = 20000, kAll = kReaders * kReadings };

static long long microseconds(struct timespec time) {
  return time.tv_sec * 1000000LL + time.tv_nsec / 1000;
}

static long long now(void) {
  struct timespec time;
  clock_gettime(CLOCK_REALTIME, &time);
  return microseconds(time);
}

static void *read_clock(void *argument) {
  long long *const readings = argument;
  for (int i = 0; i < kReadings; i += 2) {
    struct timeval time;
    gettimeofday(&time, NULL);
    readings[i] = time.tv_sec * 1000000LL + time.tv_usec;
    readings[i + 1] = now();
    if (i % 100 == 0) sched_yield();
  }
  return NULL;
}

static int compare(const void *a, const void *b) {
  return (*(const long long *)a > *(const long long *)b) -
         (*(const long long *)a < *(const long long *)b);
}

int main(void) {
  long long *const all =
      mmap(NULL, kAll * sizeof *all, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  if (fork() == 0) _exit(read_clock(all) != NULL);
  pthread_t thread;
  pthread_create(&thread, NULL, read_clock, all + kReadings);
  read_clock(all + kAll - kReadings);
  pthread_join(thread, NULL);
  wait(NULL);
  qsort(all, kAll, sizeof *all, compare);
  int repeated = 0;
  for (int i = 1; i < kAll; ++i) repeated += all[i] == all[i - 1];

  const int file = open("file", O_WRONLY | O_CREAT, 0600);
  int misplaced = 0;
  for (int i = 0; i < 1000; ++i) {
    const long long before = now();
    struct stat status;
    if (write(file, "x", 1) != 1 || fstat(file, &status) != 0) return 1;
    misplaced += microseconds(status.st_mtim) < before || microseconds(status.st_mtim) > now();
  }
  printf("%d repeated, %d misplaced\n", repeated, misplaced);
  return 0;
}
