// What is particular to processes in backtab. The first argument chooses the case.
#include <errno.h>
#include <fcntl.h>
#include <semaphore.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

static void Await(pid_t child) {
  int status = 0;
  if (waitpid(child, &status, 0) != child) abort();
  if (WIFEXITED(status)) printf("exit %d\n", WEXITSTATUS(status));
  if (WIFSIGNALED(status)) printf("%s\n", strsignal(WTERMSIG(status)));
}

static void Spawn(char *path) {
  pid_t child = 0;
  char *const arguments[] = {path, "greet", NULL};
  char *const environment[] = {"GREETING=hello", NULL};
  const int error = posix_spawn(&child, path, NULL, NULL, arguments, environment);
  if (error == 0) {
    Await(child);
  } else {
    printf("%s: %s\n", path, strerror(error));
  }
}

static void Copy(int from, const char *path, size_t most) {
  static char buffer[1 << 16];
  const int to = open(path, O_WRONLY | O_CREAT | O_TRUNC, 0755);
  for (ssize_t count; (count = read(from, buffer, most < sizeof buffer ? most : sizeof buffer)) > 0;
       most -= count) {
    if (write(to, buffer, count) != count) abort();
  }
  close(to);
}

// Standard input has a program without processes.
static int Execute(void) {
  Copy(0, "/program", -1);
  Spawn("/program");
  // The cache of compiled programs must notice each change.
  usleep(50000);
  Spawn("/program");
  Copy(open("/proc/self/exe", O_RDONLY), "/program", -1);
  Spawn("/program");
  Copy(open("/proc/self/exe", O_RDONLY), "/program", 1000);
  Spawn("/program");
  return 0;
}

// Puts another file at the path that the first program seems to have.
static int Upgrade(void) {
  char path[100] = "";
  char later[100] = "";
  if (readlink("/proc/self/exe", path, sizeof path - 1) < 0) abort();
  Copy(open("/proc/self/exe", O_RDONLY), "/new", 1000);
  if (rename("/new", path) < 0 || readlink("/proc/self/exe", later, sizeof later - 1) < 0) abort();
  puts(later);
  Spawn("/proc/self/exe");
  Spawn(path);
  return 0;
}

__attribute__((noinline)) static int Divide(int divisor) {
  volatile int zero = divisor;
  // NOLINTNEXTLINE(clang-analyzer-core.DivideZero)
  return 100 / zero;  // The trap is here.
}

// The deepest frames are always the kernel's.
static int Descend(volatile int *outer) {
  volatile int depth = *outer + 1;
  close(open("/dev/null", O_RDONLY));
  return depth > 0 ? Descend(&depth) + depth : 0;
}

static int TrapInChildren(void) {
  for (int kind = 0; kind < 3; ++kind) {
    const pid_t child = fork();
    if (child == 0 && kind == 0) _exit(Divide(0));
    if (child == 0 && kind == 1) abort();
    if (child == 0) _exit(Descend(&kind));
    Await(child);
  }
  return 0;
}

static int LeaveChild(int (*end)(int)) {
  if (fork() == 0) pause();
  return end(0);
}

static int Deadlock(void) {
  sem_t never;
  sem_init(&never, 0, 0);
  return fork() < 0 || sem_wait(&never) != 0;
}

static int Daemon(void) {
  if (daemon(1, 1) != 0) return 1;
  // Longer than the node waits for a process that stays in the session.
  usleep(300000);
  printf("parent %d\n", getppid());
  return 5;
}

static int Bomb(void) {
  int full[2];
  if (pipe(full) != 0) return 1;
  const pid_t group = fork();
  if (group == 0) {
    setpgid(0, 0);
    while (fork() >= 0) {
    }
    const int error = errno;
    if (write(full[1], &error, sizeof error) > 0) pause();
  }
  int error = 0;
  if (read(full[0], &error, sizeof error) != sizeof error) return 1;
  puts(strerror(error));
  kill(-group, SIGKILL);
  Await(group);
  pid_t child;
  while ((child = fork()) < 0) usleep(1000);
  if (child == 0) _exit(4);
  Await(child);
  return 0;
}

static void ForkMany(int count) {
  for (; count > 0; --count) {
    const pid_t child = fork();
    if (child == 0) _exit(malloc(100000) == NULL);
    int status = 1;
    if (waitpid(child, &status, 0) != child || status != 0) abort();
  }
}

// A child maps a file above memory of its own, and then its parent, in the same instance.
static int MapLater(void) {
  struct Shared {
    sem_t mapped, compared;
    void *address;
  } *const shared = mmap(NULL, 64 << 20, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  sem_init(&shared->mapped, 1, 0);
  sem_init(&shared->compared, 1, 0);
  const int file = shm_open("/later", O_CREAT | O_RDWR, 0600);
  if (ftruncate(file, 1 << 20) != 0) abort();
  const pid_t first = fork();
  if (first == 0) {
    if (mmap(NULL, 4 << 20, PROT_READ, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0) == MAP_FAILED) abort();
    shared->address = mmap(NULL, 1 << 20, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    sem_post(&shared->mapped);
    _exit(sem_wait(&shared->compared));
  }
  sem_wait(&shared->mapped);
  const void *const address = mmap(NULL, 1 << 20, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
  puts(address == shared->address ? "same address" : "another address");
  sem_post(&shared->compared);
  Await(first);
  return 0;
}

int main(int count, char **arguments) {
  setvbuf(stdout, NULL, _IOLBF, 0);
  const char *const name = count > 1 ? arguments[1] : "";
  if (strcmp(name, "greet") == 0) return puts("with processes") < 0;
  if (strcmp(name, "execute") == 0) return Execute();
  if (strcmp(name, "upgrade") == 0) return Upgrade();
  if (strcmp(name, "trap-in-children") == 0) return TrapInChildren();
  if (strcmp(name, "trap") == 0) return LeaveChild(Divide);
  if (strcmp(name, "leave-child") == 0) return LeaveChild(abs);
  if (strcmp(name, "daemon") == 0) return Daemon();
  if (strcmp(name, "bomb") == 0) return Bomb();
  if (strcmp(name, "deadlock") == 0) return Deadlock();
  if (strcmp(name, "map-later") == 0) return MapLater();
  if (strcmp(name, "spawn") == 0) Spawn("/proc/self/exe");
  if (strcmp(name, "many") == 0) ForkMany((int)strtol(arguments[2], NULL, 10));
  return 0;
}
