// Threads that move money between the accounts of one SQLite database at the same time:
//
//   threads DATABASE JOURNAL_MODE own|shared THREADS TRANSFERS
//
// Each thread has a connection of its own, or all share one. Every transfer is a statement that
// changes two accounts, and after each the balances that a thread sees have to add up. Prints what
// is in the database when all are done.
#include <cstdio>
#include <cstdlib>
#include <string>
#include <thread>
#include <vector>

#include "sqlite3.h"

namespace {

class Connection {
 public:
  explicit Connection(const char* path) {
    if (sqlite3_open(path, &database_) != SQLITE_OK) Fail("open");
    // As long as it takes: the others may be slow.
    sqlite3_busy_timeout(database_, 600'000);
  }
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;
  ~Connection() { sqlite3_close(database_); }

  // Runs statements and returns the first column of their last row, or "" without one.
  std::string Run(const std::string& sql) {
    std::string value;
    const auto keep = [](void* to, int, char** columns, char**) {
      *static_cast<std::string*>(to) = columns[0] == nullptr ? "NULL" : columns[0];
      return 0;
    };
    if (sqlite3_exec(database_, sql.c_str(), keep, &value, nullptr) != SQLITE_OK) Fail(sql);
    return value;
  }

 private:
  [[noreturn]] void Fail(const std::string& sql) {
    std::fprintf(stderr, "%s: %s\n", sqlite3_errmsg(database_), sql.c_str());
    std::exit(1);
  }

  sqlite3* database_ = nullptr;
};

constexpr char kSchema[] =
    "CREATE TABLE accounts(id INTEGER PRIMARY KEY, balance INTEGER);"
    "INSERT INTO accounts SELECT value, 0 FROM json_each('[0,1,2,3,4,5,6,7,8,9]');"
    "CREATE TABLE transfers(thread, number, source, target, PRIMARY KEY (thread, number));"
    "CREATE TRIGGER move AFTER INSERT ON transfers BEGIN"
    "  UPDATE accounts SET balance = balance - new.number WHERE id = new.source;"
    "  UPDATE accounts SET balance = balance + new.number WHERE id = new.target;"
    "END";

void Transfer(Connection& connection, int thread, int transfers) {
  for (int number = 1; number <= transfers; ++number) {
    const std::string row = std::to_string(thread) + ", " + std::to_string(number) + ", " +
                            std::to_string((thread + number) % 10) + ", " +
                            std::to_string(number * 7 % 10);
    connection.Run("INSERT INTO transfers VALUES (" + row + ")");
    const std::string sum = connection.Run("SELECT sum(balance) FROM accounts");
    if (sum == "0") continue;
    std::fprintf(stderr, "thread %d sees half a transfer: %s\n", thread, sum.c_str());
    std::exit(1);
  }
}

}  // namespace

int main(int argc, char** argv) {
  if (argc != 6) return 2;
  const char* path = argv[1];
  const bool shared = argv[3] == std::string("shared");
  const int count = std::atoi(argv[4]);
  const int transfers = std::atoi(argv[5]);

  Connection main(path);
  std::printf("%s\n", main.Run("PRAGMA journal_mode = " + std::string(argv[2])).c_str());
  main.Run(kSchema);
  std::vector<std::thread> threads;
  for (int thread = 0; thread < count; ++thread) {
    threads.emplace_back([&, thread] {
      if (shared) {
        Transfer(main, thread, transfers);
      } else {
        Connection own(path);
        Transfer(own, thread, transfers);
      }
    });
  }
  for (std::thread& thread : threads) thread.join();
  for (const char* query : {
           "PRAGMA integrity_check",
           "SELECT group_concat(thread || ':' || n) FROM"
           " (SELECT thread, count(*) AS n FROM transfers GROUP BY thread ORDER BY thread)",
           "SELECT group_concat(balance) FROM (SELECT balance FROM accounts ORDER BY id)",
       }) {
    std::printf("%s\n", main.Run(query).c_str());
  }
}
