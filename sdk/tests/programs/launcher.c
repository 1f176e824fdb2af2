// Runs its arguments as a command in /task, as `echo hello | COMMAND` would, and prints how it
// ended. With KILL in the environment, it leaves the pipe open and sends SIGTERM.
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

int main(int argc, char** argv) {
  int ends[2];
  if (argc < 2 || pipe(ends) < 0 || chdir("/task") < 0) return 1;
  const pid_t child = fork();
  if (child == 0) {
    dup2(ends[0], 0);
    close(ends[1]);
    execv(argv[1], argv + 1);
    _exit(127);
  }
  if (getenv("KILL")) {
    usleep(50000);
    kill(child, SIGTERM);
  } else if (write(ends[1], "hello\n", 6) != 6 || close(ends[1]) < 0) {
    return 1;
  }
  int status = 0;
  waitpid(child, &status, 0);
  if (WIFEXITED(status)) printf("exit %d\n", WEXITSTATUS(status));
  if (WIFSIGNALED(status)) printf("signal %d\n", WTERMSIG(status));
}
