#include <errno.h>
#include <pthread.h>
#include <sched.h>
#include <stdio.h>

static pthread_rwlock_t lock;

static void *Write(void *text) {
  pthread_rwlock_wrlock(&lock);
  puts(text);
  pthread_rwlock_unlock(&lock);
  return NULL;
}

static void *Read(void *text) {
  pthread_rwlock_rdlock(&lock);
  puts(text);
  pthread_rwlock_unlock(&lock);
  return NULL;
}

static void LetWriterOvertake(void) {
  pthread_t writer;
  pthread_t reader;
  pthread_rwlock_rdlock(&lock);
  pthread_create(&writer, NULL, Write, "writer");
  for (; pthread_rwlock_tryrdlock(&lock) == 0; sched_yield()) pthread_rwlock_unlock(&lock);
  printf("%d\n", pthread_rwlock_timedrdlock(&lock, &(struct timespec){1, 0}) == ETIMEDOUT);
  pthread_create(&reader, NULL, Read, "reader");
  for (int i = 0; i < 10; ++i) sched_yield();
  pthread_rwlock_unlock(&lock);
  pthread_join(writer, NULL);
  pthread_join(reader, NULL);
}

int main(void) {
  pthread_rwlockattr_t attributes;
  int kind = -1;
  pthread_rwlockattr_init(&attributes);
  printf("%d ", pthread_rwlockattr_setkind_np(&attributes, 9) == EINVAL);
  pthread_rwlockattr_setkind_np(&attributes, PTHREAD_RWLOCK_PREFER_WRITER_NONRECURSIVE_NP);
  pthread_rwlockattr_getkind_np(&attributes, &kind);
  printf("%d\n", kind);
  pthread_rwlock_init(&lock, &attributes);
  LetWriterOvertake();
  lock = (pthread_rwlock_t)PTHREAD_RWLOCK_WRITER_NONRECURSIVE_INITIALIZER_NP;
  LetWriterOvertake();
}
