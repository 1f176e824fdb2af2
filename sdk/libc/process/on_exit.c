#define _GNU_SOURCE
#include <stdlib.h>

int __cxa_atexit(void (*function)(void *), void *argument, void *library);
// From thread/exit.c.
extern hidden int __exit_status;

typedef struct {
  void (*function)(int, void *);
  void *argument;
} Handler;

static void Call(void *registered) {
  const Handler handler = *(Handler *)registered;
  free(registered);
  handler.function(__exit_status, handler.argument);
}

int on_exit(void (*function)(int, void *), void *argument) {
  Handler *const handler = malloc(sizeof *handler);
  if (!handler) return -1;
  *handler = (Handler){function, argument};
  if (__cxa_atexit(Call, handler, NULL) == 0) return 0;
  free(handler);
  return -1;
}
