// Tells SQLite that a backtab disk keeps writes in order.
//
// After a crash, such a disk is exactly as it was at some instant at or after the last fsync that
// returned. SQLite, told so, needs no fsync between writing a rollback journal and changing the
// database: a transaction takes one instead of three.
//
// Link this file with SQLite, and compile SQLite with
// -DSQLITE_EXTRA_INIT=sqlite3_ordered_writes_init, or call that function before the first
// database is opened. Databases that are open already stay as they are.
#include "sqlite3.h"

static int (*open_unchanged)(sqlite3_vfs*, const char*, sqlite3_file*, int, int*);

// The methods of database files, as they were and as they are now.
static const sqlite3_io_methods* unchanged;
static sqlite3_io_methods methods;

static int Characteristics(sqlite3_file* file) {
  return unchanged->xDeviceCharacteristics(file) | SQLITE_IOCAP_SEQUENTIAL;
}

static int Open(sqlite3_vfs* vfs, const char* name, sqlite3_file* file, int flags, int* opened) {
  const int result = open_unchanged(vfs, name, file, flags, opened);
  // SQLite asks a database for this, never its journal.
  if (result != SQLITE_OK || (flags & SQLITE_OPEN_MAIN_DB) == 0) return result;
  if (unchanged == 0) {
    unchanged = file->pMethods;
    methods = *unchanged;
    methods.xDeviceCharacteristics = Characteristics;
  }
  // Others than the first's, as the URI parameter nolock gives, stay as they are.
  if (file->pMethods == unchanged) file->pMethods = &methods;
  return result;
}

int sqlite3_ordered_writes_init(const char* unused) {
  (void)unused;
  sqlite3_vfs* vfs = sqlite3_vfs_find(0);
  if (vfs == 0) return SQLITE_ERROR;
  if (vfs->xOpen != Open) {
    open_unchanged = vfs->xOpen;
    vfs->xOpen = Open;
  }
  return SQLITE_OK;
}
