// Moves money between the accounts of an SQLite database, one transaction after the other, and
// says so after each commit. Before that it checks what an earlier run, which may have been killed
// at any moment, left behind.
//
//   transactions DATABASE JOURNAL_MODE SYNCHRONOUS [COUNT]
//
// With ORDERED_WRITES in its environment it uses ports/sqlite/ordered_writes.c.
//
// Prints "intact N", where N transactions are there and whole, then "committed N" for each of its
// own, COUNT of them or until it is killed.
#include <cstdio>
#include <cstdlib>
#include <string>

#include "sqlite3.h"

extern "C" int sqlite3_ordered_writes_init(const char*);

namespace {

sqlite3* database;

// Ends the program with SQLite's own message.
[[noreturn]] void Fail(const std::string& sql) {
  std::fprintf(stderr, "%s: %s\n", sqlite3_errmsg(database), sql.c_str());
  std::exit(1);
}

// Runs statements and returns the first column of their last row, or "" without one.
std::string Run(const std::string& sql) {
  std::string value;
  const auto keep = [](void* to, int, char** columns, char**) {
    *static_cast<std::string*>(to) = columns[0] == nullptr ? "NULL" : columns[0];
    return 0;
  };
  if (sqlite3_exec(database, sql.c_str(), keep, &value, nullptr) != SQLITE_OK) Fail(sql);
  return value;
}

void Expect(const std::string& sql, const std::string& expected) {
  const std::string value = Run(sql);
  if (value == expected) return;
  std::printf("damaged: %s gives %s instead of %s\n", sql.c_str(), value.c_str(), expected.c_str());
  std::exit(1);
}

// Each transfer changes two accounts and adds a row, whose note of up to 40,000 bytes goes a few
// transfers later, so that pages are freed and used again.
constexpr char kSchema[] =
    "BEGIN;"
    "CREATE TABLE IF NOT EXISTS accounts(id INTEGER PRIMARY KEY, balance INTEGER);"
    "CREATE TABLE IF NOT EXISTS transfers(id INTEGER PRIMARY KEY, source, target, note);"
    "INSERT OR IGNORE INTO accounts SELECT value, 0 FROM json_each('[0,1,2,3,4,5,6,7,8,9]');"
    "COMMIT";

std::string TransferSql(long id) {
  const std::string number = std::to_string(id);
  const std::string source = std::to_string(id % 10);
  const std::string target = std::to_string((id * 7 + 3) % 10);
  const std::string length = std::to_string(id * 7919 % 40000);
  return "BEGIN;"
         "UPDATE accounts SET balance = balance - " +
         number + " WHERE id = " + source +
         ";"
         "UPDATE accounts SET balance = balance + " +
         number + " WHERE id = " + target +
         ";"
         "INSERT INTO transfers VALUES (" +
         number + ", " + source + ", " + target + ", printf('%.*c', " + length + ", char(65 + " +
         number +
         " % 26)));"
         "UPDATE transfers SET note = '' WHERE id = " +
         number +
         " - 10;"
         "COMMIT";
}

// Every transfer up to the last is there, with all that belongs to it.
long CountIntact() {
  Expect("PRAGMA integrity_check", "ok");
  const std::string last = Run("SELECT ifnull(max(id), 0) FROM transfers");
  Expect("SELECT count(*) FROM transfers", last);
  Expect(
      "SELECT count(*) FROM transfers WHERE note <> "
      "iif(id <= " +
          last + " - 10, '', printf('%.*c', id * 7919 % 40000, char(65 + id % 26)))",
      "0");
  Expect(
      "SELECT count(*) FROM accounts WHERE balance <> "
      "(SELECT ifnull(sum(id), 0) FROM transfers WHERE target = accounts.id) - "
      "(SELECT ifnull(sum(id), 0) FROM transfers WHERE source = accounts.id)",
      "0");
  return std::atol(last.c_str());
}

}  // namespace

int main(int argc, char** argv) {
  if (argc < 4) return 2;
  const std::string journal_mode = argv[2];
  const long count = argc > 4 ? std::atol(argv[4]) : -1;
  if (std::getenv("ORDERED_WRITES") != nullptr) sqlite3_ordered_writes_init(nullptr);
  if (sqlite3_open(argv[1], &database) != SQLITE_OK) Fail("open");
  if (journal_mode == "wal") Run("PRAGMA locking_mode = exclusive");
  Expect("PRAGMA journal_mode = " + journal_mode, journal_mode);
  Run("PRAGMA synchronous = " + std::string(argv[3]));
  Run(kSchema);
  long id = CountIntact();
  std::printf("intact %ld\n", id);
  std::fflush(stdout);
  for (const long end = id + count; id != end;) {
    Run(TransferSql(++id));
    std::printf("committed %ld\n", id);
    std::fflush(stdout);
  }
  sqlite3_close(database);
  return 0;
}
