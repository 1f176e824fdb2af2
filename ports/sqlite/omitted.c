// Functions that sqlite3.h always declares, and that this build of the library lacks. Wrappers of
// SQLite refer to them even if a program never calls them.
#include "sqlite3.h"

int sqlite3_enable_load_extension(sqlite3* database, int is_enabled) {
  (void)database;
  return is_enabled ? SQLITE_ERROR : SQLITE_OK;
}

int sqlite3_load_extension(sqlite3* database, const char* file, const char* entry, char** error) {
  (void)database;
  (void)entry;
  if (error != 0) {
    *error = sqlite3_mprintf(
        "%s cannot be loaded at run time; link it, and call sqlite3_auto_extension", file);
  }
  return SQLITE_ERROR;
}

// Counting would slow down every statement. A result other than 0 means that there is no such loop.
int sqlite3_stmt_scanstatus(sqlite3_stmt* statement, int loop, int measure, void* value) {
  (void)statement;
  (void)loop;
  (void)measure;
  (void)value;
  return 1;
}

void sqlite3_stmt_scanstatus_reset(sqlite3_stmt* statement) { (void)statement; }
