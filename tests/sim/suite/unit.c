// The tests of a small project. The first argument chooses one.
#include <dirent.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static int count;

static void *Count(void *unused) {
  ++count;
  return unused;
}

// Returns whether an update was lost.
static int Race(void) {
  pthread_t threads[2];
  for (int i = 0; i < 2; ++i) pthread_create(&threads[i], NULL, Count, NULL);
  for (int i = 0; i < 2; ++i) pthread_join(threads[i], NULL);
  printf("count={%d}\n", count);
  return count != 2;
}

static int LacksApple(const char *path) {
  char text[8] = "";
  FILE *const file = fopen(path, "r");
  return file == NULL || fgets(text, sizeof text, file) == NULL || strcmp(text, "apple") != 0;
}

static int CountEntries(const char *path) {
  DIR *const directory = opendir(path);
  int entries = 0;
  while (directory != NULL && readdir(directory) != NULL) ++entries;
  return entries;
}

int main(int argc, char **argv) {
  const char *const test = argv[1];
  const char *const last = argv[argc - 1];
  if (strcmp(test, "race") == 0) return Race();
  if (strcmp(test, "lucky") == 0) return !Race();
  if (strcmp(test, "print") == 0) return Race() < 0;
  if (strcmp(test, "tap") == 0) return printf("1..1\n%sok 1\n", Race() ? "not " : "") < 0;
  if (strcmp(test, "rare") == 0) return Race() && LacksApple(last);
  if (strcmp(test, "read") == 0) return LacksApple(last);
  if (strcmp(test, "list") == 0) return CountEntries(".") != 3;
  if (strcmp(test, "variable") == 0) return LacksApple(getenv("FRUIT"));
  if (strcmp(test, "write") == 0) return fputs("apple", fopen(last, "w")) < 0;
  if (strcmp(test, "remove") == 0) return remove(last);
  puts(test);
  return (int)strtol(last, NULL, 10);
}
