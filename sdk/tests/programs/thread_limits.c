// Threads that cannot be created, and many that end detached, leave nothing behind.
#include <errno.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdio.h>

static sem_t semaphore;

static void *Post(void *unused) {
  sem_post(&semaphore);
  return unused;
}

static void *Wait(void *unused) {
  sem_wait(&semaphore);
  return unused;
}

int main(void) {
  static pthread_t threads[10000];
  pthread_attr_t attributes;
  sem_init(&semaphore, 0, 0);

  pthread_attr_init(&attributes);
  pthread_attr_setinheritsched(&attributes, PTHREAD_EXPLICIT_SCHED);
  pthread_attr_setschedpolicy(&attributes, SCHED_FIFO);
  pthread_attr_setschedparam(&attributes, &(struct sched_param){.sched_priority = 1});
  // That is more than the host has room for at once.
  int count = 0;
  while (count < 20000 && pthread_create(threads, &attributes, Post, NULL) == EPERM) ++count;
  printf("%d with EPERM\n", count);

  // Their stacks together are larger than the memory.
  pthread_attr_init(&attributes);
  pthread_attr_setdetachstate(&attributes, PTHREAD_CREATE_DETACHED);
  count = 0;
  while (count < 5000 && pthread_create(threads, &attributes, Post, NULL) == 0) {
    sem_wait(&semaphore);
    ++count;
  }
  printf("%d detached\n", count);
  sched_yield();

  pthread_attr_init(&attributes);
  pthread_attr_setstacksize(&attributes, 16384);
  int error;
  count = 0;
  while ((error = pthread_create(&threads[count], &attributes, Wait, NULL)) == 0) ++count;
  printf("%d at once, EAGAIN: %d\n", count, error == EAGAIN);
  for (int i = 0; i < count; ++i) sem_post(&semaphore);
  for (int i = 0; i < count; ++i) pthread_join(threads[i], NULL);
  return 0;
}
