// Runs the `main` of a reactor on a thread of its own. A reactor without one needs no threads.
#include <features.h>
#include <pthread.h>
#include <signal.h>
#include <stdlib.h>

// Defined by the linker.
extern char __stack_low[], __stack_high[];

int __main_void(void);

static void *RunMain(void *unused) {
  (void)unused;
  exit(__main_void());
}

hidden void __start_main_thread(void) {
  pthread_attr_t attributes;
  pthread_attr_init(&attributes);
  pthread_attr_setstacksize(&attributes, (size_t)(__stack_high - __stack_low));
  pthread_t thread;
  if (pthread_create(&thread, &attributes, RunMain, NULL) != 0) __builtin_trap();
  // The first thread could run a signal's handler only during a call.
  sigset_t all;
  sigfillset(&all);
  pthread_sigmask(SIG_BLOCK, &all, NULL);
}
