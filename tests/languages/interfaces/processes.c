// A command that calls the imports of processes.wit from several processes. Its first argument
// chooses what it does. The bindings have the form that wit-bindgen gives them.
#include <fcntl.h>
#include <pthread.h>
#include <sched.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#define IMPORT(name) __attribute__((import_module("test:processes/page"), import_name(name)))
#define CHECK(condition) \
  ((condition) ? (void)0 : (fprintf(stderr, "line %d: %s\n", __LINE__, #condition), _exit(99)))

typedef struct {
  char *bytes;
  size_t size;
} String;

typedef struct {
  uint8_t is_error;
  union {
    String ok;
    uint32_t error;
  };
} Echoed;

typedef struct {
  String *items;
  size_t size;
} Strings;

IMPORT("echo") void page_echo(const char *text, size_t size, Echoed *result);
IMPORT("words") void page_words(uint32_t count, uint32_t size, Strings *result);
IMPORT("hold-labels") void page_hold_labels(const char *text, size_t size, uint32_t result[3]);
IMPORT("hold-words") void page_hold_words(uint32_t count, uint32_t size, Strings *result);
IMPORT("sum") uint64_t page_sum(const uint32_t *numbers, size_t count);
IMPORT("note") void page_note(const char *text, size_t size);
IMPORT("keep") void page_keep(int label);
IMPORT("[constructor]label") int label_new(const char *text, size_t size);
IMPORT("[method]label.text") void label_text(int label, String *result);
IMPORT("[resource-drop]label") void label_drop(int label);

__attribute__((weak, export_name("cabi_realloc"))) void *cabi_realloc(void *old, size_t old_size,
                                                                      size_t alignment,
                                                                      size_t size) {
  (void)old_size;
  // NOLINTNEXTLINE(performance-no-int-to-ptr)
  return size == 0 ? (void *)alignment : realloc(old, size);
}

static void Note(const char *text) { page_note(text, strlen(text)); }

static int Equals(String string, const char *text) {
  const int equal = string.size == strlen(text) && memcmp(string.bytes, text, string.size) == 0;
  free(string.bytes);
  return equal;
}

static void Echo(const char *text) {
  Echoed echoed;
  page_echo(text, strlen(text), &echoed);
  CHECK(!echoed.is_error && Equals(echoed.ok, text));
}

static int HasText(int label, const char *text) {
  String string;
  label_text(label, &string);
  return Equals(string, text);
}

static int Wait(pid_t child) {
  int status = 0;
  CHECK(child > 0 && waitpid(child, &status, 0) == child);
  return status;
}

// The large words make malloc call the kernel, in the middle of a result.
static void *CallAll(void *unused) {
  for (uint32_t round = 0; round < 12; round++) {
    const uint32_t own = (uint32_t)gettid(), size = round % 4 == 0 ? 300000 + own : own + round;
    Strings words;
    page_words(round % 5, size, &words);
    char text[40];
    snprintf(text, sizeof text, "ü %u %u", own, round);
    Echo(text);
    CHECK(words.size == round % 5);
    for (size_t i = 0; i < words.size; i++) {
      CHECK(words.items[i].size == size);
      for (size_t j = 0; j < size; j++) CHECK(words.items[i].bytes[j] == (char)('a' + size % 26));
      free(words.items[i].bytes);
    }
    free(words.items);
    Echoed failed;
    page_echo("", 0, &failed);
    CHECK(failed.is_error && failed.error == 7);
    CHECK(page_sum((uint32_t[]){own, UINT32_MAX}, 2) == (uint64_t)own + UINT32_MAX);
  }
  return unused;
}

static void Generations(int count) {
  const pid_t child = count > 1 ? fork() : 1;
  if (child == 0) Generations(count - 1), exit(0);
  pthread_t thread;
  CHECK(pthread_create(&thread, NULL, CallAll, NULL) == 0);
  CallAll(NULL);
  pthread_join(thread, NULL);
  if (count > 1) CHECK(Wait(child) == 0);
}

// With write barriers, fork saves only the memory that is known to have changed.
static void Inheriting(void) {
  enum { kSize = 26 * 1000 };
  Strings words;
  page_words(1, kSize, &words);
  const pid_t child = fork();
  if (child > 0) CHECK(Wait(child) == 0);
  for (size_t i = 0; i < kSize; i++) CHECK(words.items[0].bytes[i] == 'a');
  if (child == 0) memset(words.items[0].bytes, 'x', kSize), exit(0);
}

// The page answers "hold" only after the note "release".
static void Blocking(void) {
  const pid_t child = fork();
  if (child == 0) Echo("hold"), exit(0);
  Echo("is held");
  Note("release");
  CHECK(Wait(child) == 0);
}

static void Killing(void) {
  const pid_t child = fork();
  if (child == 0) label_new("victim", 6), Echo("hold"), exit(0);
  Echo("is held");
  kill(child, SIGTERM);
  CHECK(Wait(child) == SIGTERM);
  Note("release");
}

static void Abandoning(void) {
  const pid_t child = fork();
  if (child == 0) page_hold_labels("late", 4, (uint32_t[3]){0}), exit(0);
  Echo("is held");
  kill(child, SIGKILL);
  CHECK(Wait(child) == SIGKILL);
  Note("release");
  Echo("the answer has arrived");
  Note("parent ends");
}

static volatile pid_t borrower;

static void *KillBorrower(void *unused) {
  Echo("is held");
  kill(borrower, SIGKILL);
  return unused;
}

// The child's address space outlives it.
static void AbandoningAfterVfork(void) {
  pthread_t killer;
  CHECK(pthread_create(&killer, NULL, KillBorrower, NULL) == 0);
  // NOLINTBEGIN(bugprone-unsafe-functions,clang-analyzer-*fork)
  const pid_t child = vfork();
  if (child == 0) borrower = getpid(), page_hold_labels("late", 4, (uint32_t[3]){0}), _exit(0);
  // NOLINTEND(bugprone-unsafe-functions,clang-analyzer-*fork)
  CHECK(Wait(child) == SIGKILL);
  pthread_join(killer, NULL);
  Note("release");
  Echo("the answer has arrived");
  Note("parent ends");
}

static volatile sig_atomic_t child_of_handler = -1;

static void ForkInHandler(int number) {
  (void)number;
  child_of_handler = fork();
}

// Each large word makes malloc call the kernel, which would be a chance to run the handler.
static void Signaling(uint32_t size) {
  signal(SIGUSR1, ForkInHandler);
  const pid_t sender = fork();
  if (sender == 0) Echo("is held"), kill(getppid(), SIGUSR1), Note("release"), exit(0);
  Strings words;
  page_hold_words(2, size, &words);
  sched_yield();
  CHECK(child_of_handler >= 0);
  CHECK(words.size == 2 && words.items[1].bytes[size - 1] == (char)('a' + size % 26));
  if (child_of_handler == 0) Note("child"), exit(0);
  CHECK(Wait(child_of_handler) == 0 && Wait(sender) == 0);
}

static void StoreToFile(void) {
  enum { kSize = 1 << 20, kStep = 100000 };
  const int file = open("/mapped", O_RDWR | O_CREAT, 0600);
  CHECK(ftruncate(file, kSize) == 0);
  // The file's holes must not show what was at their addresses.
  char *const bytes = mmap(NULL, kSize, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  CHECK(bytes != MAP_FAILED);
  for (int at = 0; at < kSize; at += kStep) bytes[at] = 'x';
  CHECK(mmap(bytes, kSize, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_FIXED, file, 0) == bytes);
  for (int at = 0; at < kSize; at++) CHECK(bytes[at] == 0);
  for (int at = 0; at < kSize; at += kStep) bytes[at] = 's';
  CHECK(msync(bytes, kSize, MS_SYNC) == 0);
  for (int at = 0; at < kSize; at += kStep) bytes[at + 1] = 'u';
  CHECK(munmap(bytes, kSize) == 0);
  for (int at = 0; at < kSize; at += kStep) {
    char stored[2];
    CHECK(pread(file, stored, 2, at) == 2 && memcmp(stored, "su", 2) == 0);
  }
}

static void Resources(void) {
  const int both = label_new("both", 4), last = label_new("last", 4), gift = label_new("gift", 4);
  int go[2];
  CHECK(pipe(go) == 0);
  const pid_t child = fork();
  if (child == 0) {
    CHECK(read(go[0], (char[1]){0}, 1) == 1);
    CHECK(HasText(both, "both") && HasText(last, "last"));
    label_drop(both);
    page_keep(gift);
    Note("child ends");
    exit(0);
  }
  label_drop(last);
  const int later = label_new("later", 5);
  CHECK(write(go[1], "", 1) == 1 && Wait(child) == 0);
  CHECK(HasText(both, "both") && HasText(later, "later"));
  Note("child has ended");
  if (fork() == 0) HasText(gift, "gift"), exit(0);
  int status = 0;
  CHECK(wait(&status) > 0 && WIFSIGNALED(status));
  label_drop(gift);
  label_drop(both);
  label_drop(later);
}

static void Execute(const char *path) {
  const pid_t child = fork();
  if (child == 0) execl(path, path, "note", NULL), _exit(98);
  Note(Wait(child) == 0 ? "success" : "failure");
}

int main(int count, char **arguments) {
  const char *const what = arguments[1];
  // With this much shared memory, children stay in their parent's instance.
  if (strcmp(arguments[count - 1], "in one instance") == 0)
    CHECK(mmap(NULL, 32 << 20, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0) !=
          MAP_FAILED);
  if (strcmp(what, "generations") == 0) Generations(3);
  if (strcmp(what, "inherit") == 0) Inheriting();
  if (strcmp(what, "block") == 0) Blocking();
  if (strcmp(what, "kill") == 0) Killing();
  if (strcmp(what, "abandon") == 0) Abandoning();
  if (strcmp(what, "abandon after vfork") == 0) AbandoningAfterVfork();
  if (strcmp(what, "signal") == 0) Signaling(strtoul(arguments[2], NULL, 10));
  if (strcmp(what, "resources") == 0) Resources();
  if (strcmp(what, "execute") == 0) Execute(arguments[2]);
  if (strcmp(what, "note") == 0) Echo("started"), Note("started");
  if (strcmp(what, "try") == 0) Echo("try"), StoreToFile(), Note(fork() < 0 ? "no fork" : "fork");
}
