// Flags: `pkg-config --libs sqlite3`
#include <sqlite3.h>

#include <cstring>

int main() {
  sqlite3* d;
  if (sqlite3_open("/db", &d) != SQLITE_OK) return 1;
  if (sqlite3_exec(d, "pragma journal_mode=wal; create table t(a)", 0, 0, 0) != SQLITE_OK) return 2;
  if (sqlite3_load_extension(d, "none", 0, 0) != SQLITE_ERROR) return 3;
  sqlite3_stmt* query;
  sqlite3_prepare_v2(d, "select a as b from t", -1, &query, 0);
  return std::strcmp(sqlite3_column_origin_name(query, 0), "a");
}
