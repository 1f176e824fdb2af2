// Overflows its stack. With FORKS a child does, and the parent fails next.
#include <assert.h>
#include <sys/wait.h>
#include <unistd.h>

static int Endless(int depth) { return depth < 0 ? 0 : Endless(depth + 1) + 1; }  // endless

int main(void) {
#ifdef FORKS
  int status = 0;
  if (fork() > 0) wait(&status);
  assert(status == 0);  // parent
#endif
  return Endless(0);
}
