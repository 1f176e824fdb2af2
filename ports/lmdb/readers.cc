// Shares an LMDB environment between processes. Readers keep their snapshots while the first
// process writes, and a killed reader or writer leaves nothing behind that blocks the others.
//
// usage: readers DIRECTORY PROGRAM, where PROGRAM is the path of this program
#include <lmdb.h>
#include <signal.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <initializer_list>

namespace {

constexpr int kKeys = 2000;

[[noreturn]] void Fail(const char* message) {
  std::fprintf(stderr, "readers: %s\n", message);
  std::exit(1);
}

void Check(int result) {
  if (result != MDB_SUCCESS) Fail(mdb_strerror(result));
}

// Each process opens the environment itself, as LMDB requires.
MDB_env* Open(const char* directory) {
  MDB_env* environment = nullptr;
  Check(mdb_env_create(&environment));
  Check(mdb_env_set_mapsize(environment, 16 << 20));
  Check(mdb_env_open(environment, directory, 0, 0644));
  return environment;
}

struct Transaction {
  Transaction(MDB_env* environment, unsigned flags) {
    Check(mdb_txn_begin(environment, nullptr, flags, &handle));
    Check(mdb_dbi_open(handle, nullptr, 0, &database));
  }

  // Sets every key to the same value.
  void Fill(int version) const {
    for (int number = 0; number < kKeys; ++number) {
      MDB_val key = {sizeof number, &number};
      MDB_val value = {sizeof version, &version};
      Check(mdb_put(handle, database, &key, &value, 0));
    }
  }

  // Returns the value that all keys have.
  int Version() const {
    int version = 0;
    for (int number = 0; number < kKeys; ++number) {
      MDB_val key = {sizeof number, &number};
      MDB_val value;
      Check(mdb_get(handle, database, &key, &value));
      if (number == 0) std::memcpy(&version, value.mv_data, sizeof version);
      if (std::memcmp(&version, value.mv_data, sizeof version) != 0) Fail("a snapshot is torn");
    }
    return version;
  }

  MDB_txn* handle = nullptr;
  MDB_dbi database = 0;
};

// Commits several versions. LMDB would reuse the pages of a reader that it did not know of.
void Write(MDB_env* environment, int& version) {
  for (int round = 0; round < 5; ++round) {
    const Transaction transaction(environment, 0);
    transaction.Fill(++version);
    Check(mdb_txn_commit(transaction.handle));
  }
}

// A child's work. Its standard input is a socket, on which it answers each command with the version
// that it sees: 'r' begins to read, 'w' begins to write and never commits, and 's' stays.
int Serve(const char* directory) {
  MDB_env* environment = Open(directory);
  Transaction transaction(environment, MDB_RDONLY);
  for (char command = 0; read(STDIN_FILENO, &command, 1) == 1;) {
    if (command != 's') {
      mdb_txn_abort(transaction.handle);
      transaction = Transaction(environment, command == 'r' ? MDB_RDONLY : 0);
    }
    if (command == 'w') transaction.Fill(-1);
    const int version = transaction.Version();
    if (write(STDIN_FILENO, &version, sizeof version) < 0) break;
  }
  return 0;
}

class Child {
 public:
  // Without a program, the child only forks.
  Child(const char* directory, const char* program) {
    int ends[2];
    if (socketpair(AF_UNIX, SOCK_STREAM, 0, ends) != 0) Fail("socketpair failed");
    pid_ = fork();
    if (pid_ < 0) Fail("fork failed");
    if (pid_ == 0) {
      dup2(ends[1], STDIN_FILENO);
      close(ends[0]);
      if (program == nullptr) _exit(Serve(directory));
      execl(program, program, directory, "--child", nullptr);
      Fail("exec failed");
    }
    close(ends[1]);
    socket_ = ends[0];
  }

  int Ask(char command) const {
    int version = 0;
    if (write(socket_, &command, 1) != 1 || read(socket_, &version, sizeof version) <= 0) {
      Fail("a child has ended");
    }
    return version;
  }

  void Kill() const {
    kill(pid_, SIGKILL);
    waitpid(pid_, nullptr, 0);
    close(socket_);
  }

 private:
  pid_t pid_;
  int socket_;
};

int ClearStaleReaders(MDB_env* environment) {
  int count = 0;
  Check(mdb_reader_check(environment, &count));
  return count;
}

}  // namespace

int main(int argc, char** argv) {
  if (argc != 3) Fail("usage: readers DIRECTORY PROGRAM");
  const char* directory = argv[1];
  if (std::strcmp(argv[2], "--child") == 0) return Serve(directory);

  std::setvbuf(stdout, nullptr, _IOLBF, 0);
  mkdir(directory, 0755);
  MDB_env* environment = Open(directory);
  int version = 0;
  Write(environment, version);
  for (const char* program : std::initializer_list<const char*>{nullptr, argv[2]}) {
    std::puts(program == nullptr ? "after fork" : "after exec");
    const Child reader(directory, program);
    std::printf("a reader sees version %d\n", reader.Ask('r'));
    Write(environment, version);
    std::printf("its snapshot stays at %d\n", reader.Ask('s'));
    std::printf("its next transaction sees %d\n", reader.Ask('r'));
    std::printf("stale readers while it lives: %d\n", ClearStaleReaders(environment));
    reader.Kill();
    std::printf("stale readers once it is killed: %d\n", ClearStaleReaders(environment));

    const Child writer(directory, program);
    writer.Ask('w');
    writer.Kill();
    // This takes over the mutex that the writer died with.
    const Transaction transaction(environment, 0);
    std::printf("a killed writer leaves version %d\n", transaction.Version());
    mdb_txn_abort(transaction.handle);
    ClearStaleReaders(environment);
  }
  mdb_env_close(environment);
}
