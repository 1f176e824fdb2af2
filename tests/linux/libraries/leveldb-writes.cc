// Makes synced writes to LevelDB, and requires those that have succeeded after it is opened again.
#include <unistd.h>

#include <cstdio>
#include <memory>
#include <string>
#include <vector>

#include "leveldb/db.h"

static std::unique_ptr<leveldb::DB> OpenDatabase() {
  leveldb::Options options;
  options.create_if_missing = true;
  leveldb::DB* db = nullptr;
  while (!leveldb::DB::Open(options, "db", &db).ok()) sleep(1);
  return std::unique_ptr<leveldb::DB>(db);
}

int main() {
  auto db = OpenDatabase();
  std::vector<std::string> written;
  leveldb::WriteOptions durable;
  durable.sync = true;
  std::string value(2000, 'x');
  for (int i = 0; i < 40; i++) {
    if (db->Put(durable, std::to_string(i), value).ok()) written.push_back(std::to_string(i));
  }
  db.reset();
  db = OpenDatabase();
  int lost = 0;
  for (const std::string& key : written) lost += db->Get({}, key, &value).IsNotFound();
  if (lost == 0) return 0;
  std::printf("%d of %zu synced writes are lost\n", lost, written.size());
  return 1;
}
