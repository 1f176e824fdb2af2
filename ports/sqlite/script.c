// Runs SQL on a new database and prints the milliseconds that the script took:
//
//   script DATABASE SETTINGS SCRIPT
//
// SETTINGS is a file of SQL that comes before the script and is not timed. The last value that it
// selects is printed first. With ORDERED_WRITES in the environment SQLite is told what
// ports/sqlite/ordered_writes.c says.
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "sqlite3.h"

int sqlite3_ordered_writes_init(const char*);

static char* ReadAll(const char* path) {
  FILE* file = fopen(path, "r");
  char* text = NULL;
  if (file != NULL && fseek(file, 0, SEEK_END) == 0) {
    const long size = ftell(file);
    rewind(file);
    text = calloc((size_t)size + 1, 1);
    if (text != NULL && fread(text, 1, (size_t)size, file) != (size_t)size) text = NULL;
    fclose(file);
  }
  if (text == NULL) {
    perror(path);
    exit(1);
  }
  return text;
}

static int KeepValue(void* last, int count, char** values, char** names) {
  (void)count;
  (void)names;
  snprintf(last, 100, "%s", values[0] == NULL ? "" : values[0]);
  return 0;
}

static double Milliseconds(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return (double)now.tv_sec * 1e3 + (double)now.tv_nsec / 1e6;
}

int main(int argc, char** argv) {
  if (argc != 4) return 2;
  sqlite3* database;
  char last[100] = "";
  char* settings = ReadAll(argv[2]);
  char* script = ReadAll(argv[3]);
  double start = 0;
  sqlite3_config(SQLITE_CONFIG_SINGLETHREAD);
  if (getenv("ORDERED_WRITES") != NULL) sqlite3_ordered_writes_init(NULL);
  if (sqlite3_open(argv[1], &database) == SQLITE_OK &&
      sqlite3_exec(database, settings, KeepValue, last, NULL) == SQLITE_OK) {
    start = Milliseconds();
    if (sqlite3_exec(database, script, NULL, NULL, NULL) == SQLITE_OK) {
      printf("%s %.3f\n", last, Milliseconds() - start);
      return sqlite3_close(database);
    }
  }
  fprintf(stderr, "%s\n", sqlite3_errmsg(database));
  return 1;
}
