// One thread commits to a database in WAL mode while another reads it and runs checkpoints. Before
// SQLite 3.51.3 this can lose commits, which SQLite's manual calls the WAL-reset bug. It takes the
// simulator to hit it: `make sim-proof SCENARIO=sqlite-wal-reset`.
//
// usage: checkpoints DATABASE
#include <unistd.h>

#include <atomic>
#include <cstdio>
#include <cstdlib>
#include <string>
#include <thread>

#include "sqlite3.h"

namespace {

constexpr int kCommits = 24;

[[noreturn]] void Fail(const std::string& message) {
  std::fprintf(stderr, "checkpoints: %s\n", message.c_str());
  _exit(1);
}

// Runs statements and returns the first column of their last row.
std::string Run(sqlite3* database, const std::string& sql) {
  std::string value;
  const auto keep = [](void* to, int, char** columns, char**) {
    *static_cast<std::string*>(to) = columns[0] == nullptr ? "" : columns[0];
    return 0;
  };
  if (sqlite3_exec(database, sql.c_str(), keep, &value, nullptr) != SQLITE_OK) {
    Fail(sqlite3_errmsg(database));
  }
  return value;
}

sqlite3* Open(const char* path) {
  sqlite3* database = nullptr;
  if (sqlite3_open(path, &database) != SQLITE_OK) Fail(sqlite3_errmsg(database));
  sqlite3_busy_timeout(database, 600'000);
  // With a mapping, a checkpoint calls munmap at the critical moment, where a thread can stall.
  Run(database, "PRAGMA journal_mode = wal; PRAGMA mmap_size = 1000000");
  return database;
}

}  // namespace

int main(int argc, char** argv) {
  if (argc != 2) Fail("usage: checkpoints DATABASE");
  sqlite3* const writer = Open(argv[1]);
  Run(writer, "PRAGMA wal_autocheckpoint = 8; CREATE TABLE entries (value)");
  sqlite3* const reader = Open(argv[1]);
  std::atomic<bool> is_done = false;
  std::thread checkpointer([&] {
    while (!is_done) {
      Run(reader, "SELECT count(*) FROM entries");
      usleep(7000);
      Run(reader, "PRAGMA wal_checkpoint");
    }
  });
  for (int commit = 0; commit < kCommits; ++commit) {
    // Commits are lost only if the new log is shorter than the old one.
    const std::string bytes = commit % 3 == 0 ? "30000" : "3000";
    Run(writer, "INSERT INTO entries VALUES (randomblob(" + bytes + "))");
    usleep(10'000);
  }
  is_done = true;
  checkpointer.join();
  sqlite3_close(reader);
  sqlite3_close(writer);

  sqlite3* const checker = Open(argv[1]);
  if (const std::string problem = Run(checker, "PRAGMA integrity_check"); problem != "ok") {
    Fail("the database is corrupt: " + problem);
  }
  const std::string count = Run(checker, "SELECT count(*) FROM entries");
  if (count != std::to_string(kCommits)) Fail("rows are lost: " + count + " are left");
  sqlite3_close(checker);
}
