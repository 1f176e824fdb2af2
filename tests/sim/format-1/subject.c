// The program in failures.json.br. It touches all that the simulator models, and always fails.
//
//   subject server|client|alone
#include <assert.h>
#include <backtab/assert.h>
#include <fcntl.h>
#include <netdb.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t changed = PTHREAD_COND_INITIALIZER;
static volatile int count;
static int finished;
static char block[10000];

static void* Count(void* unused) {
  for (int i = 0; i < 3; i++) count = count + 1;
  pthread_mutex_lock(&mutex);
  finished++;
  pthread_cond_signal(&changed);
  pthread_mutex_unlock(&mutex);
  return unused;
}

static void Race(void) {
  pthread_t threads[2];
  finished = 0;
  for (int i = 0; i < 2; i++) pthread_create(&threads[i], NULL, Count, NULL);
  pthread_mutex_lock(&mutex);
  while (finished < 2) pthread_cond_wait(&changed, &mutex);
  pthread_mutex_unlock(&mutex);
  for (int i = 0; i < 2; i++) pthread_join(threads[i], NULL);
#ifdef PROCESSES
  sigset_t mask;
  sigprocmask(SIG_BLOCK, NULL, &mask);
  if (fork() == 0) _exit(count);
  wait(NULL);
#endif
}

static void Store(void) {
  const int fd = open("/data", O_CREAT | O_RDWR, 0644);
  const int synced = open("/data", O_RDWR | O_DSYNC);
  const ssize_t length = read(fd, block, sizeof block);
  printf("%zd %d %d %lld\n", length, block[0], block[9000], (long long)time(NULL));
  memset(block, block[0] + 1, sizeof block);
  ftruncate(fd, sizeof block);
  pwrite(fd, block, sizeof block, 0);
  write(synced, block, 4);
  volatile char* map = mmap(NULL, sizeof block, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
  map[9000] = (char)count;
  map[1] = (char)count;
  msync((void*)map, 4096, MS_SYNC);
  munmap((void*)map, sizeof block);
  close(open("/new", O_CREAT | O_WRONLY, 0644));
  rename("/new", "/old");
  if (block[0] % 2 == 0) sync();
  close(synced);
  close(fd);
  BACKTAB_SOMETIMES(length > 0, "the file exists");
}

static int Socket(const char* host, int type) {
  const struct addrinfo hints = {.ai_flags = AI_PASSIVE, .ai_family = AF_INET};
  struct addrinfo* at;
  if (getaddrinfo(host, "7", &hints, &at) != 0) abort();
  const int fd = socket(AF_INET, type, 0);
  setsockopt(fd, SOL_SOCKET, SO_KEEPALIVE, &(int){1}, sizeof(int));
  (host ? connect : bind)(fd, at->ai_addr, at->ai_addrlen);
  freeaddrinfo(at);
  return fd;
}

static void Serve(void) {
  const int datagrams = Socket(NULL, SOCK_DGRAM);
  const int listener = Socket(NULL, SOCK_STREAM);
  listen(listener, 4);
  for (;;) {
    const int fd = accept(listener, NULL, NULL);
    while (read(fd, block, 8) > 0) {
      Race();
      Store();
      send(fd, block, 8, MSG_NOSIGNAL);
      recv(datagrams, block, 8, MSG_DONTWAIT);
    }
    close(fd);
  }
}

static void Ask(void) {
  const int datagrams = Socket("server", SOCK_DGRAM);
  for (int i = 0; i < 4; i++, usleep(100000)) {
    const int fd = Socket("server", SOCK_STREAM);
    send(datagrams, block, 8, 0);
    send(fd, block, 8, MSG_NOSIGNAL);
    printf("%zd\n", read(fd, block, 8));
    close(fd);
  }
}

int main(int argc, char** argv) {
  printf("%ld processors\n", sysconf(_SC_NPROCESSORS_ONLN));
  if (strcmp(argv[1], "server") == 0) Serve();
  if (strcmp(argv[1], "client") == 0) {
    Ask();
    return 1;
  }
  for (int i = 0; i < 3; i++) {
    Race();
    Store();
  }
  BACKTAB_ALWAYS(count == 18, "no update is lost");
#ifndef PROCESSES
  assert(argc == 0);
#endif
  return argc;
}
