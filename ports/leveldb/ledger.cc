// Keeps a ledger in a LevelDB database: appends numbered entries, each of which is on the disk when
// its number is printed, until COUNT are there. However the last run ended, the next one goes on
// from what it finds, once that is checked.
//
// A third argument turns off paranoid_checks, with which LevelDB refuses a log that a power loss
// has torn. `unsynced` leaves writes unsynced, as LevelDB does by default. `synced` syncs the
// directory too, because LevelDB does not sync the name of a new log.
//
// usage: ledger DIRECTORY COUNT [synced|unsynced]
#include <fcntl.h>
#include <unistd.h>

#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <memory>
#include <string>

#include "leveldb/db.h"
#include "leveldb/write_batch.h"

namespace {

constexpr char kCountKey[] = "count";

std::string EntryKey(std::uint64_t number) {
  char key[32];
  std::snprintf(key, sizeof key, "entry/%020llu", static_cast<unsigned long long>(number));
  return key;
}

// An entry's text follows from its number, so that every byte can be checked.
std::string EntryText(std::uint64_t number) {
  std::string text = "entry " + std::to_string(number) + ": ";
  text.resize(1000, static_cast<char>('a' + number % 26));
  return text;
}

[[noreturn]] void Fail(const std::string& message) {
  std::fprintf(stderr, "ledger: %s\n", message.c_str());
  std::exit(1);
}

void Check(const leveldb::Status& status) {
  if (!status.ok()) Fail(status.ToString());
}

void SyncDirectory(const char* path) {
  const int directory = open(path, O_RDONLY);
  if (fsync(directory) != 0) Fail(std::string("cannot sync ") + path);
  close(directory);
}

// Reads the whole ledger and returns the number of its entries.
std::uint64_t CheckedCount(leveldb::DB* db) {
  leveldb::ReadOptions options;
  options.verify_checksums = true;
  std::string value;
  const leveldb::Status status = db->Get(options, kCountKey, &value);
  if (!status.IsNotFound()) Check(status);
  const std::uint64_t count = std::strtoull(value.c_str(), nullptr, 10);

  std::uint64_t found = 0;
  const std::unique_ptr<leveldb::Iterator> iterator(db->NewIterator(options));
  for (iterator->Seek("entry/"); iterator->Valid(); iterator->Next()) {
    ++found;
    if (iterator->key() != EntryKey(found) || iterator->value() != EntryText(found)) {
      Fail("entry " + std::to_string(found) + " is missing or damaged");
    }
  }
  Check(iterator->status());
  if (found != count) {
    Fail("there are " + std::to_string(found) + " entries, not " + std::to_string(count));
  }
  return count;
}

}  // namespace

int main(int argc, char** argv) {
  const std::string mode = argc == 4 ? argv[3] : "";
  if (argc != 3 && mode != "synced" && mode != "unsynced") {
    Fail("usage: ledger DIRECTORY COUNT [synced|unsynced]");
  }
  const std::uint64_t wanted = std::strtoull(argv[2], nullptr, 10);

  leveldb::Options options;
  options.create_if_missing = true;
  options.paranoid_checks = mode.empty();
  options.write_buffer_size = 64 * 1024;  // The smallest there is: many compactions.
  leveldb::DB* opened = nullptr;
  Check(leveldb::DB::Open(options, argv[1], &opened));
  const std::unique_ptr<leveldb::DB> db(opened);

  std::uint64_t count = CheckedCount(db.get());
  std::printf("found %llu\n", static_cast<unsigned long long>(count));
  std::fflush(stdout);

  leveldb::WriteOptions durable;
  durable.sync = mode != "unsynced";
  while (count < wanted) {
    ++count;
    leveldb::WriteBatch batch;
    batch.Put(EntryKey(count), EntryText(count));
    batch.Put(kCountKey, std::to_string(count));
    Check(db->Write(durable, &batch));
    if (mode == "synced") SyncDirectory(argv[1]);
    std::printf("%llu\n", static_cast<unsigned long long>(count));
    std::fflush(stdout);
  }
}
