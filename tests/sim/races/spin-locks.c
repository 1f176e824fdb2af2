// Two threads take two spin locks in opposite orders.
#include <pthread.h>
#include <stdatomic.h>

static atomic_int locks[2];

static void *TakeBoth(void *is_second) {
  for (int i = 0; i < 2; ++i) {
    while (atomic_exchange(&locks[is_second ? 1 - i : i], 1)) continue;
  }
  locks[0] = locks[1] = 0;
  return NULL;
}

int main(void) {
  pthread_t thread;
  pthread_create(&thread, NULL, TakeBoth, &thread);
  TakeBoth(NULL);
  pthread_join(thread, NULL);
}
