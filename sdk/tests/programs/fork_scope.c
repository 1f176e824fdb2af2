// Three files in one, for -ffork-in. Each is compiled with one of MAIN, FORKING and WORK.
#include <stdio.h>
#include <sys/wait.h>
#include <unistd.h>

int RunInChild(int (*function)(int), int argument);
int Work(int count);

#if defined(MAIN)
int main(void) { printf("%d %d\n", Work(3), RunInChild(Work, 4)); }
#elif defined(FORKING)
int RunInChild(int (*function)(int), int argument) {
  if (fork() == 0) _exit(function(argument));
  int status = 0;
  wait(&status);
  return WEXITSTATUS(status);
}
#elif defined(WORK)
// A signal handler could fork after any of these system calls.
int Work(int count) {
  int sum = 0;
  for (int i = 1; i <= count; ++i) sum += i + (int)write(1, ".", 1);
  return sum;
}
#endif
