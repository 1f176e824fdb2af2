// Keeps a ledger in an LMDB environment: appends numbered entries until there are COUNT, and prints
// each number after its transaction has committed. On start it checks every entry that it finds.
// With `writemap`, LMDB stores to its mapping instead of writing to its file.
//
// usage: ledger DIRECTORY COUNT [writemap]
#include <lmdb.h>
#include <sys/stat.h>

#include <cstdio>
#include <cstdlib>
#include <string>
#include <string_view>

namespace {

[[noreturn]] void Fail(const std::string& message) {
  std::fprintf(stderr, "ledger: %s\n", message.c_str());
  std::exit(1);
}

void Check(int result) {
  if (result != MDB_SUCCESS) Fail(mdb_strerror(result));
}

// An entry's text follows from its number, so that every byte can be checked. Some entries take
// more than one page.
std::string EntryText(std::size_t number) {
  std::string text = "entry " + std::to_string(number) + ": ";
  text.resize(number % 50 == 0 ? 40000 : 500, static_cast<char>('a' + number % 26));
  return text;
}

std::size_t CheckedCount(MDB_txn* transaction, MDB_dbi database) {
  MDB_stat status;
  Check(mdb_stat(transaction, database, &status));
  for (std::size_t number = 1; number <= status.ms_entries; ++number) {
    MDB_val key = {sizeof number, &number};
    MDB_val value;
    Check(mdb_get(transaction, database, &key, &value));
    if (std::string_view(static_cast<char*>(value.mv_data), value.mv_size) != EntryText(number)) {
      Fail("entry " + std::to_string(number) + " is corrupt");
    }
  }
  return status.ms_entries;
}

}  // namespace

int main(int argc, char** argv) {
  const bool writes_map = argc == 4 && std::string_view(argv[3]) == "writemap";
  if (argc != 3 && !writes_map) Fail("usage: ledger DIRECTORY COUNT [writemap]");
  const std::size_t wanted = std::strtoul(argv[2], nullptr, 10);

  mkdir(argv[1], 0755);
  MDB_env* environment = nullptr;
  Check(mdb_env_create(&environment));
  // With MDB_WRITEMAP the file is as large as the mapping.
  Check(mdb_env_set_mapsize(environment, writes_map ? 32 << 20 : 1 << 30));
  Check(mdb_env_open(environment, argv[1], writes_map ? MDB_WRITEMAP : 0, 0644));

  MDB_txn* transaction = nullptr;
  MDB_dbi database = 0;
  Check(mdb_txn_begin(environment, nullptr, 0, &transaction));
  Check(mdb_dbi_open(transaction, nullptr, MDB_INTEGERKEY, &database));
  std::size_t count = CheckedCount(transaction, database);
  Check(mdb_txn_commit(transaction));
  std::printf("found %zu\n", count);
  std::fflush(stdout);

  while (count < wanted) {
    ++count;
    std::string text = EntryText(count);
    MDB_val key = {sizeof count, &count};
    MDB_val value = {text.size(), text.data()};
    Check(mdb_txn_begin(environment, nullptr, 0, &transaction));
    Check(mdb_put(transaction, database, &key, &value, MDB_NOOVERWRITE));
    Check(mdb_txn_commit(transaction));
    std::printf("%zu\n", count);
    std::fflush(stdout);
  }
  mdb_env_close(environment);
}
