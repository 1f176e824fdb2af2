// Flags: `pkg-config --libs sqlite3`
#include <sqlite3.h>

int main() {
  sqlite3* d;
  return !sqlite3_open("/db", &d) &&
         !sqlite3_exec(d, "pragma journal_mode=wal; create table t(a)", 0, 0, 0);
}
