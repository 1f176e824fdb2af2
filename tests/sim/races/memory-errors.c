// Memory errors, and correct code that resembles them. The arguments name a case and where it runs:
// main, thread or child. With CONCURRENT=0, the program has neither threads nor processes.
// A comment marks the line of each error, with its case and its report.
// NOLINTBEGIN(clang-analyzer-unix.Malloc,bugprone-signed-char-misuse,bugprone-misplaced-pointer-*)
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <assert.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <malloc.h>
#include <netdb.h>
#include <pthread.h>
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/time.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <unistd.h>

enum { kPage = 4096, kLarge = 1 << 20, kBoth = PROT_READ | PROT_WRITE };
typedef int __attribute__((vector_size(16))) Vector;
typedef int __attribute__((aligned(1))) Unaligned;

static const char *name;
static volatile long sink;
static const int kTable[] = {1, 2, 3};
static _Alignas(kPage) volatile char static_pages[3 * kPage];
static int file;

static bool Is(const char *wanted) { return strcmp(name, wanted) == 0; }

// Keeps the compiler from knowing where a pointer leads.
static void *Hide(const volatile void *pointer) {
  void *volatile hidden = (void *)pointer;
  return hidden;
}

static volatile char *At(const volatile void *pointer) { return Hide(pointer); }

static char *Map(int protection) {
  return mmap(NULL, 2 * kPage, protection, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
}

// Two pages of a file with one.
static char *MapFile(int protection) {
  file = open("file", O_CREAT | O_RDWR, 0644);
  assert(pwrite(file, "", 1, kPage - 1) == 1);
  return mmap(NULL, 2 * kPage, protection, MAP_SHARED, file, 0);
}

// These use the memory first, so the checks have seen it valid.
static char *Protected(volatile char *page, int protection) {
  *page = 1;
  assert(mprotect((void *)page, kPage, protection) == 0);
  return Hide(page);
}

static char *Unmapped(void) {
  char *const page = Map(kBoth) + kPage;
  *At(page) = 1;
  munmap(page, kPage);
  return page;
}

static char *Truncated(void) {
  char *const page = MapFile(kBoth);
  *At(page) = 1;
  assert(ftruncate(file, 0) == 0);
  return page;
}

static void *Freed(size_t size) {
  void *const block = Hide(calloc(1, size));
  At(block)[size / 2] = 1;
  free(Hide(block));
  return block;
}

static void *Moved(void) {
  void *const block = malloc(8);
  Hide(realloc(Hide(block), 100));
  return block;
}

// Like many wrappers of open, it fetches an argument that may be missing.
static void ReadWithOption(const volatile char *place, ...) {
  va_list list;
  va_start(list, place);
  sink = va_arg(list, int) + *place;
  va_end(list);
}

// clang-format off
static void MakeError(void) {
  char buffer[256];
  if (Is("null-read")) sink = At(NULL)[4];  // SIGSEGV: read through a null pointer
  if (Is("null-far")) At(NULL)[3 * kLarge] = 1;  // SIGSEGV: write through a null pointer
  if (Is("null-container")) At(NULL)[-8] = 1;  // SIGSEGV: write through a null pointer
  if (Is("null-strlen")) sink = (long)strlen(Hide(NULL));  // SIGSEGV: read through a null pointer
  if (Is("null-source")) memcpy(Hide(buffer), Hide(NULL), 200);  // SIGSEGV: read through a null pointer
  if (Is("null-fill")) memset(Hide(NULL), 1, 200);  // SIGSEGV: write through a null pointer
  if (Is("null-mutex")) pthread_mutex_lock(Hide(NULL));  // SIGSEGV: read through a null pointer
  if (Is("null-atomic")) atomic_fetch_add((atomic_int *)Hide(NULL), 1);  // SIGSEGV: write through a null pointer
  if (Is("null-vector")) *(Vector *)Hide(buffer) = *(Vector *)Hide(NULL);  // SIGSEGV: read through a null pointer
  if (Is("null-variadic")) ReadWithOption(At(NULL), 1);  // SIGSEGV: read through a null pointer
  if (Is("null-call")) ((void (*)(void))Hide(NULL))();  // SIGSEGV: a null function pointer was called
  if (Is("literal")) *At("text") = 1;  // SIGSEGV: write to a constant
  if (Is("table")) *At(kTable) = 1;  // SIGSEGV: write to a constant
  if (Is("strtok")) Hide(strtok(Hide("a b"), " "));  // SIGSEGV: write to a constant
  if (Is("unmapped")) sink = *At(Unmapped());  // SIGSEGV: read of unmapped memory
  if (Is("straddling")) *(volatile Unaligned *)(Unmapped() - 2) = 1;  // SIGSEGV: write to unmapped memory
  if (Is("reserved")) sink = *At(Map(PROT_NONE));  // SIGSEGV: read of protected memory
  if (Is("read-only")) *At(Protected(Map(kBoth), PROT_READ)) = 1;  // SIGSEGV: write to read-only memory
  if (Is("heap-page")) *At(Protected(valloc(kPage), PROT_NONE)) = 1;  // SIGSEGV: write to protected memory
  if (Is("static-page")) Protected(static_pages, PROT_READ), *static_pages = 2;  // SIGSEGV: write to read-only memory
  if (Is("read-only-file")) *At(MapFile(PROT_READ)) = 1;  // SIGSEGV: write to read-only memory
  if (Is("past-file")) sink = At(MapFile(PROT_READ))[kPage];  // SIGBUS: read past the end of a mapped file
  if (Is("truncated")) *At(Truncated()) = 1;  // SIGBUS: write past the end of a mapped file
  if (Is("large-block")) At(Freed(kLarge))[kLarge / 2] = 1;  // SIGSEGV: write to unmapped memory
  if (Is("double-free")) free(Freed(16));  // SIGABRT: double free
  if (Is("inner-free")) free(Hide((char *)calloc(1, 64) + 16));  // SIGABRT: free of an invalid pointer
  if (Is("static-free")) free(Hide(static_pages + 16));  // SIGABRT: free of an invalid pointer
  if (Is("freed-realloc")) Hide(realloc(Freed(16), 64));  // SIGABRT: realloc after free
  if (Is("freed-write")) At(Freed(16))[12] = 1;  // SIGSEGV: write after free
  if (Is("freed-read")) sink = *At(Freed(16));  // SIGSEGV: read after free
  if (Is("freed-mutex")) pthread_mutex_lock(Freed(64));  // SIGSEGV: read after free
  if (Is("freed-by-realloc")) *At(Moved()) = 1;  // SIGSEGV: write after free
}
// clang-format on

static sigjmp_buf before_fault;
static siginfo_t fault;

static void JumpBack(int, siginfo_t *info, void *) {
  fault = *info;
  siglongjmp(before_fault, 1);
}

static void Unprotect(int, siginfo_t *info, void *) { mprotect(info->si_addr, kPage, kBoth); }

static void Handle(int number, void (*handler)(int, siginfo_t *, void *)) {
  sigaction(number, &(struct sigaction){.sa_sigaction = handler, .sa_flags = SA_SIGINFO}, NULL);
}

static bool Faults(volatile char *place, int number, int code) {
  Handle(number, JumpBack);
  if (sigsetjmp(before_fault, 1) != 0) {
    return fault.si_signo == number && fault.si_code == code && fault.si_addr == place;
  }
  *place = 1;
  return false;
}

static void UseHandlers(void) {
  assert(Faults(At(NULL) + 8, SIGSEGV, SEGV_MAPERR));
  assert(Faults(At("text"), SIGSEGV, SEGV_ACCERR));
  assert(Faults(MapFile(kBoth) + kPage, SIGBUS, BUS_ADRERR));
  mprotect(Hide(static_pages), sizeof static_pages, PROT_READ);
  Handle(SIGSEGV, Unprotect);
  static_pages[kPage] = 7;
  assert(static_pages[kPage] == 7);
  assert(Faults(static_pages, SIGSEGV, SEGV_ACCERR));
  assert(Faults(static_pages + 2 * kPage, SIGSEGV, SEGV_ACCERR));
}

static void PassBadBuffers(void) {
  char *const beyond_file = MapFile(kBoth) + kPage;
  assert(write(file, (char *)Hide(NULL) + 8, 1) == -1 && errno == EFAULT);
  assert(write(file, Unmapped(), 1) == -1 && errno == EFAULT);
  assert(write(file, beyond_file, 1) == -1 && errno == EFAULT);
  assert(read(file, Hide("text"), 1) == -1 && errno == EFAULT);
  assert(readv(file, &(struct iovec){Map(PROT_READ), 1}, 1) == -1 && errno == EFAULT);
  assert(open(Map(PROT_NONE), O_RDONLY) == -1 && errno == EFAULT);
  assert(pipe(Hide(kTable)) == -1 && errno == EFAULT);
  assert(read(file, Protected(Map(kBoth) + kPage, PROT_NONE) - 10, 100) == 10);
}

// The optimizer loads `*value` whatever the condition is.
[[gnu::noinline]] static int ReadUnlessFreed(int value[static 1], bool is_last) {
  free(Hide(is_last ? value : NULL));
  sink = is_last;
  return (int)sink + (sink ? 3 : *value);
}

[[gnu::noinline]] static void UseMostOfStack(void) {
  char array[7 * kLarge];
  assert(getcwd(array, kPage) && *At(array) == '/');
}

static void BeCorrect(void) {
  struct Pair {
    int first, second;
  } pair = {1, 2};
  assert(*(int *)((char *)&pair.second - (uintptr_t)&((struct Pair *)Hide(NULL))->second) == 1);
  memcpy(Hide(NULL), Hide(NULL), (size_t)Hide(NULL));
  assert(strlen(Unmapped() - 1) == 0);
  assert(ReadUnlessFreed(Hide(malloc(4)), Hide(&pair)) == 4);
  char *const pages = MapFile(kBoth);
  assert(ftruncate(file, kPage + 1) == 0);
  At(pages)[2 * kPage - 1] = 1;
  assert(fcntl(file, F_GETFD) == 0 && ioctl(file, FIOCLEX) == 0 && prctl(PR_GET_DUMPABLE) == 1);
  ReadWithOption("");
  if (gettid() == getpid()) UseMostOfStack();
  // More blocks than the quarantine holds, with the contents of freed ones.
  for (size_t size = 4; size < 1500; ++size) {
    volatile uint32_t *const block = realloc(Hide(malloc(size)), size * 7 % 5000 + 4);
    memset((void *)block, 1, malloc_usable_size((void *)block));
    *block = 0xfeed8f50;
    ++*block;
    free((void *)block);
  }
}

static void PassNull(void) {
  freeaddrinfo(NULL);
  assert(closedir(Hide(NULL)) == -1 && errno == EINVAL);
  assert(inet_aton("10.0.0.1", NULL) && !inet_aton("x", NULL));
#if CONCURRENT
  alarm(100);
  assert(setitimer(ITIMER_REAL, NULL, NULL) == 0 && alarm(0) == 0);
  assert(pthread_join(0, NULL) == ESRCH && pthread_detach(0) == ESRCH);
#endif
}

static void StoreTwice(bool is_ordered) {
  volatile int *const words = Hide(MapFile(kBoth));
  // The later store has the lower address.
  assert(words[1] == words[0] || (is_ordered && words[1] == words[0] + 1));
  for (int i = 0; i < 20; ++i) {
    words[1] = words[0] + 1;
    words[0] = words[1];
  }
}

static void FreeTwiceAfterDiskError(void) {
  file = open("file", O_CREAT | O_RDWR, 0644);
  for (int i = 0; i < 20; ++i) {
    if (write(file, "x", 1) < 0) free(Freed(16));
  }
  pause();
}

#if CONCURRENT
static void *Increment(void *counter) {
  __atomic_fetch_add((int *)counter, 1, __ATOMIC_SEQ_CST);
  return NULL;
}

// The update is lost only if this thread stalls between two accesses to its own frame.
[[gnu::noinline]] static void RaceInFrame(void) {
  volatile int counter = 0;
  pthread_t thread;
  pthread_create(&thread, NULL, Increment, (void *)&counter);
  ++counter;
  pthread_join(thread, NULL);
  assert(counter == 2);
}
#endif

static void *Run(void *) {
  MakeError();
  if (Is("handlers")) UseHandlers();
  if (Is("buffers")) PassBadBuffers();
  if (Is("allowed-null")) PassNull();
  if (Is("correct")) BeCorrect();
  if (Is("paired-stores") || Is("ordered-stores")) StoreTwice(Is("ordered-stores"));
  if (Is("disk-error")) FreeTwiceAfterDiskError();
  if (Is("sleep")) sleep(1);
  return NULL;
}

int main(int, char **arguments) {
  name = arguments[1];
  if (strcmp(arguments[2], "main") == 0) return Run(NULL) != NULL;
#if CONCURRENT
  if (Is("frame-race")) RaceInFrame();
  if (strcmp(arguments[2], "thread") == 0) {
    pthread_t thread;
    pthread_create(&thread, NULL, Run, NULL);
    return pthread_join(thread, NULL);
  }
  if (fork() == 0) return Run(NULL) != NULL;
  int status;
  wait(&status);
  return WTERMSIG(status);
#endif
}
// NOLINTEND(clang-analyzer-unix.Malloc,bugprone-signed-char-misuse,bugprone-misplaced-pointer-*)
