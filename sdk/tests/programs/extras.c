// Functions of glibc that musl lacks.
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <fts.h>
#include <malloc.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

static int Backwards(const FTSENT **one, const FTSENT **other) {
  return strcmp((*other)->fts_name, (*one)->fts_name);
}

// Gives the entry of that name an instruction, once.
static void Walk(int options, const char *name, int instruction) {
  char *const roots[] = {"missing", "tree", "tree/b/link", NULL};
  FTS *const walk = fts_open(roots, options, Backwards);
  printf("options %d, %s\n", options, name);
  for (FTSENT *entry; (entry = fts_read(walk)) != NULL;) {
    printf("  %d %d %s %s", entry->fts_level, entry->fts_info, entry->fts_path, entry->fts_name);
    if (entry->fts_info == FTS_NS) printf(" %d", entry->fts_errno);
    if (entry->fts_info == FTS_DC) printf(" %s", entry->fts_cycle->fts_name);
    if (entry->fts_info == FTS_F) printf(" %d", access(entry->fts_accpath, R_OK));
    if (entry->fts_info == FTS_D && strcmp(entry->fts_name, "a") == 0) {
      for (FTSENT *child = fts_children(walk, 0); child; child = child->fts_link) {
        printf(" [%s]", child->fts_name);
      }
    }
    printf("\n");
    if (strcmp(entry->fts_name, name) == 0 && entry->fts_number++ == 0) {
      fts_set(walk, entry, instruction);
    }
  }
  printf("errno %d", errno);
  printf(", closed %d\n", fts_close(walk));
}

static void Trees(void) {
  const char *const directories[] = {"tree", "tree/a", "tree/b", "tree/empty"};
  for (int i = 0; i < 4; ++i) mkdir(directories[i], 0755);
  const char *const files[] = {"tree/a/1", "tree/a/3", "tree/a/2"};
  for (int i = 0; i < 3; ++i) close(creat64(files[i], 0644));
  if (symlink("../a", "tree/b/link") || symlink("..", "tree/b/up") ||
      symlink("nothing", "tree/b/dangling")) {
    abort();
  }
  Walk(FTS_PHYSICAL, "", 0);
  Walk(FTS_LOGICAL, "", 0);
  Walk(FTS_PHYSICAL | FTS_COMFOLLOW | FTS_SEEDOT, "a", FTS_SKIP);
  Walk(FTS_PHYSICAL | FTS_NOCHDIR, "link", FTS_FOLLOW);
  Walk(FTS_PHYSICAL | FTS_NOCHDIR, "2", FTS_AGAIN);

  struct dirent **entries;
  const int count = scandirat(open("tree", O_RDONLY), "a", &entries, NULL, alphasort);
  for (int i = 0; i < count; ++i) printf("%s\n", entries[i]->d_name);
  printf("%s\n", strstr(canonicalize_file_name("tree/b/link/1"), "/tree/"));
}

static void Descriptors(void) {
  struct epoll_event event;
  const struct timespec moment = {0, 1000};
  printf("epoll_pwait2 %d\n", epoll_pwait2(epoll_create1(0), &event, 1, &moment, NULL));
  for (int number = 20; number < 23; ++number) dup2(1, number);
  printf("close_range %d", close_range(20, 20, CLOSE_RANGE_CLOEXEC));
  closefrom(22);
  printf(" %d %d %d\n", fcntl(20, F_GETFD), fcntl(21, F_GETFD), fcntl(22, F_GETFD));
}

static void Names(void) {
  for (int error = -1; error < 134; ++error) {
    const char *const name = strerrorname_np(error);
    printf("%s %d ", name ? name : "-", strerrordesc_np(error) != NULL);
  }
  for (int number = 0; number < 36; ++number) {
    const char *const name = sigabbrev_np(number);
    printf("%s %d ", name ? name : "-", sigdescr_np(number) != NULL);
  }
  printf("\n[%s] [%s] [%s]", basename("a/b"), basename("a/"), strndupa("abc", 2));
  printf(" %d %d %d\n", rpmatch("yes"), rpmatch("No"), rpmatch(""));
}

static void Heap(void) {
  const struct mallinfo2 before = mallinfo2();
  void *volatile small = malloc(50000);
  void *volatile large = malloc(40 << 20);
  const struct mallinfo2 after = mallinfo2();
  printf("in use %zu, mapped %zu\n", (after.uordblks - before.uordblks) / 1000,
         (after.hblkhd - before.hblkhd) >> 20);
  free(small);
  free(large);
  malloc_trim(0);
  printf("freed %d\n", mallinfo2().uordblks < before.uordblks + 1000);
}

int main(void) {
  Names();
  Heap();
  Trees();
  Descriptors();

  unsigned seen = 0;
  for (int i = 0; i < 1000; ++i) seen |= 1U << arc4random_uniform(5);
  printf("arc4random_uniform %u %u\n", seen, arc4random_uniform(0));

  pthread_mutex_t mutex = PTHREAD_RECURSIVE_MUTEX_INITIALIZER_NP;
  pthread_mutex_lock(&mutex);
  printf("recursive %d\n", pthread_mutex_trylock(&mutex));

  int attempts = 0;
  errno = EINTR;
  printf("retried %ld\n", TEMP_FAILURE_RETRY(++attempts < 3 ? -1 : attempts));
  printf("%s\n", (char *)rawmemchr("find me", 'm'));
  return 0;
}
