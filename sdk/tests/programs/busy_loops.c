// Loops that make no system call and that only another thread or a signal handler can end.
#include <pthread.h>
#include <setjmp.h>
#include <signal.h>
#include <stdio.h>
#include <sys/time.h>
#include <unistd.h>

static volatile sig_atomic_t stop;
static volatile unsigned sink;
static sigjmp_buf escape;

static void spin(void) {
  while (!stop) {
  }
}

__attribute__((noinline)) static void spin_on(volatile sig_atomic_t *flag) {
  for (unsigned hash = 1; !*flag; sink = hash) hash = hash * 31 + 7;
}
static volatile sig_atomic_t *volatile address = &stop;
static void spin_on_pointer(void) { spin_on(address); }

__attribute__((noinline)) static int is_stopped(void) { return stop; }
static void spin_on_call(void) {
  while (!is_stopped()) {
  }
}

// A function that calls none must keep its array, wherever it is interrupted.
__attribute__((noinline)) static int keeps_array(int size) {
  volatile int array[size];
  for (int i = 0; i < size; ++i) array[i] = i;
  while (!stop) {
  }
  for (int i = 0; i < size; ++i) {
    if (array[i] != i) return 0;
  }
  return 1;
}
static void spin_with_array(void) {
  if (!keeps_array(1000 + (int)(sink & 1))) puts("the array was overwritten");
}

static void for_ever(void) {
  for (;;) {
  }
}

// An odd number stays odd, but the compiler does not see that.
static void compute(void) {
  for (unsigned number = sink | 1; number != 0; sink = number) number = number * number + 2;
}

static void set_flag(int number) { stop = number; }
static void jump_out(int number) { siglongjmp(escape, number); }

static void with_timer(const char *name, void (*loop)(void), void (*handler)(int)) {
  stop = 0;
  signal(SIGALRM, handler);
  if (sigsetjmp(escape, 1) == 0) {
    setitimer(ITIMER_REAL, &(struct itimerval){.it_value.tv_usec = 5000}, NULL);
    loop();
  }
  printf("timer ends %s\n", name);
}

#ifdef THREADS
// Start functions and cleanup handlers are cast, too.
static void say_goodbye(void) { puts("cleanup"); }
static void sleep_and_stop(void) {
  pthread_cleanup_push((void (*)(void *))(void *)say_goodbye, NULL);
  usleep(5000);
  pthread_cleanup_pop(1);
  stop = 1;
}

static void with_thread(void) {
  stop = 0;
  pthread_t thread;
  pthread_create(&thread, NULL, (void *(*)(void *))(void *)sleep_and_stop, NULL);
  spin_on_pointer();
  pthread_join(thread, NULL);
  puts("thread ends pointer");
}
#endif

int main(void) {
  with_timer("flag", spin, set_flag);
  with_timer("pointer", spin_on_pointer, set_flag);
  with_timer("call", spin_on_call, set_flag);
  with_timer("array", spin_with_array, set_flag);
  with_timer("empty", for_ever, jump_out);
  with_timer("computation", compute, jump_out);
#ifdef THREADS
  with_thread();
#endif
  return 0;
}
