// Times file operations, the same in a tab and on Linux. It works in the current directory, which
// is the disk's root in a tab, and prints one line for each thing measured.
//
//   files calls [PREFIX]     nanoseconds for one call of each kind, or of those whose name begins
//                            so: NAME NANOSECONDS
//   files appends SIZE TIME  appends SIZE bytes and calls fsync, for TIME ms: MICROSECONDS of each
//   files updates SIZE TIME  the same with SIZE bytes somewhere in a file of 32 MiB
//   files log SIZE TIME      the same with a record of SIZE bytes in a log of 16 MiB that is
//   written
//                            in whole pages of 8 KiB, as PostgreSQL's
//   files write MIB          milliseconds to write a new file in pieces of 64 KiB, with fsync
//   files read               milliseconds to read that file in pieces of 64 KiB
//   files fill COUNT SIZE PER_DIRECTORY
//                            microseconds for each file to create them all and sync. SIZE 0 gives
//                            sizes as in a source tree.
//   files scan COUNT SIZE PER_DIRECTORY
//                            microseconds for each file to read and verify them all
//   files start              nothing: to time how long it takes to get here
#include <dirent.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <string>
#include <vector>

#include "../support/measure.h"

namespace {

using bench::Clock;
using bench::Measure;
using bench::Milliseconds;

constexpr size_t kFileSize = 1 << 20;
constexpr size_t kPieceSize = 64 << 10;
constexpr int kDirectorySize = 100;
constexpr uint64_t kWaitingCloses = 100;

void Require(bool success, const char* what) {
  if (success) return;
  std::perror(what);
  std::exit(1);
}

int Open(const char* name, int flags) {
  const int file = open(name, flags, 0644);
  Require(file >= 0, name);
  return file;
}

// Bytes that no store can make smaller by compressing them.
std::vector<char> RandomBytes(size_t size) {
  std::vector<char> bytes(size);
  uint32_t state = 2463534242;
  for (char& byte : bytes) {
    state ^= state << 13;
    state ^= state >> 17;
    state ^= state << 5;
    byte = static_cast<char>(state);
  }
  return bytes;
}

void MeasureTransfers(int file, size_t size) {
  std::vector<char> data = RandomBytes(size);
  const auto offset = [=](uint64_t i) { return static_cast<off_t>(i * size % kFileSize); };
  const ssize_t all = static_cast<ssize_t>(size);
  Measure("pwrite-" + std::to_string(size), [&](uint64_t i) {
    Require(pwrite(file, data.data(), size, offset(i)) == all, "pwrite");
  });
  Measure("pread-" + std::to_string(size),
          [&](uint64_t i) { Require(pread(file, data.data(), size, offset(i)) == all, "pread"); });
  // The file's own position: what std::fstream and stdio use, too.
  Measure("write-" + std::to_string(size), [&](uint64_t i) {
    if (offset(i) == 0) lseek(file, 0, SEEK_SET);
    Require(write(file, data.data(), size) == all, "write");
  });
  Measure("read-" + std::to_string(size), [&](uint64_t i) {
    if (offset(i) == 0) lseek(file, 0, SEEK_SET);
    Require(read(file, data.data(), size) == all, "read");
  });
}

void MeasureCalls() {
  const int file = Open("data", O_RDWR | O_CREAT | O_TRUNC);
  const std::vector<char> data = RandomBytes(kFileSize);
  Require(write(file, data.data(), kFileSize) == static_cast<ssize_t>(kFileSize), "write");
  MeasureTransfers(file, 16);
  MeasureTransfers(file, 4096);

  struct stat status;
  Measure("fstat", [&](uint64_t) { Require(fstat(file, &status) == 0, "fstat"); });
  Measure("stat", [&](uint64_t) { Require(stat("data", &status) == 0, "stat"); });
  close(file);
  Measure("open+close", [](uint64_t) { close(Open("data", O_RDONLY)); });
  const auto create_and_unlink = [](uint64_t) {
    close(Open("short-lived", O_RDWR | O_CREAT | O_EXCL));
    Require(unlink("short-lived") == 0, "unlink");
  };
  // The first closes wait for storage, and Measure would size its runs by them.
  bench::Time(kWaitingCloses, create_and_unlink);
  Measure("create+unlink", create_and_unlink);
  Measure("rename", [](uint64_t i) {
    Require((i % 2 == 0 ? rename("data", "other") : rename("other", "data")) == 0, "rename");
  });

  Require(mkdir("directory", 0755) == 0 || errno == EEXIST, "mkdir");
  for (int i = 0; i < kDirectorySize; i++) {
    close(Open(("directory/" + std::to_string(i)).c_str(), O_RDWR | O_CREAT));
  }
  Measure("readdir-100", [](uint64_t) {
    DIR* directory = opendir("directory");
    Require(directory != nullptr, "opendir");
    int count = 0;
    while (readdir(directory) != nullptr) count++;
    closedir(directory);
    Require(count >= kDirectorySize, "readdir");
  });
}

// `write_piece` writes once; it is made durable here.
template <typename Write>
void MeasureCommits(int file, Milliseconds time, Write write_piece) {
  std::vector<double> latencies;
  const Clock::time_point start = Clock::now();
  for (Clock::time_point before = start; before - start < time;) {
    write_piece();
    Require(fsync(file) == 0, "fsync");
    const Clock::time_point after = Clock::now();
    latencies.push_back(Milliseconds(after - before).count() * 1000);
    before = after;
  }
  for (const double latency : latencies) std::printf("%.0f\n", latency);
}

void MeasureAppends(size_t size, Milliseconds time) {
  const std::vector<char> data = RandomBytes(size);
  const int file = Open("log", O_WRONLY | O_CREAT | O_APPEND);
  MeasureCommits(file, time, [&] {
    Require(write(file, data.data(), size) == static_cast<ssize_t>(size), "write");
  });
}

void MeasureUpdates(size_t size, Milliseconds time) {
  const std::vector<char> data = RandomBytes(size);
  const int file = Open("table", O_RDWR | O_CREAT);
  const size_t pieces = (32 << 20) / size;
  size_t piece = 1;
  MeasureCommits(file, time, [&] {
    piece = piece * 75 % 65537;  // scattered, and the same each time
    const off_t offset = static_cast<off_t>(piece % pieces * size);
    Require(pwrite(file, data.data(), size, offset) == static_cast<ssize_t>(size), "pwrite");
  });
}

void MeasureLog(size_t size, Milliseconds time) {
  constexpr size_t kPageSize = 8 << 10;
  const std::vector<char> record = RandomBytes(size);
  std::vector<char> log(16 << 20);
  const int file = Open("wal", O_RDWR | O_CREAT | O_TRUNC);
  const auto write_pages = [&](size_t from, size_t to) {
    const ssize_t written = pwrite(file, &log[from], to - from, static_cast<off_t>(from));
    Require(written == static_cast<ssize_t>(to - from), "pwrite");
  };
  for (size_t at = 0; at < log.size(); at += kPageSize) write_pages(at, at + kPageSize);
  Require(fsync(file) == 0, "fsync");
  size_t at = 0;
  MeasureCommits(file, time, [&] {
    if (at + size > log.size()) at = 0;
    std::ranges::copy(record, &log[at]);
    write_pages(at / kPageSize * kPageSize, (at + size + kPageSize - 1) / kPageSize * kPageSize);
    at += size;
  });
}

void MeasureWrite(size_t mebibytes) {
  const std::vector<char> data = RandomBytes(1 << 20);
  unlink("large");
  const Clock::time_point start = Clock::now();
  const int file = Open("large", O_WRONLY | O_CREAT | O_EXCL);
  for (size_t i = 0; i < (mebibytes << 20) / kPieceSize; i++) {
    const ssize_t written = write(file, &data[i * kPieceSize % data.size()], kPieceSize);
    Require(written == static_cast<ssize_t>(kPieceSize), "write");
  }
  Require(fsync(file) == 0, "fsync");
  std::printf("%.1f\n", Milliseconds(Clock::now() - start).count());
}

void MeasureRead() {
  std::vector<char> data(kPieceSize);
  const Clock::time_point start = Clock::now();
  const int file = Open("large", O_RDONLY);
  ssize_t count = 0;
  while ((count = read(file, data.data(), data.size())) > 0) continue;
  Require(count == 0, "read");
  std::printf("%.1f\n", Milliseconds(Clock::now() - start).count());
}

// Many files with known contents, in directories of equal size.
class Tree {
 public:
  Tree(int count, int size, int per_directory)
      : count_(count), size_(size), per_directory_(per_directory) {}

  void MeasureFill() const {
    const Clock::time_point start = Clock::now();
    for (int i = 0; i < count_; i++) {
      if (i % per_directory_ == 0) Require(mkdir(Directory(i).c_str(), 0755) == 0, "mkdir");
      const int file = Open(Path(i).c_str(), O_WRONLY | O_CREAT | O_EXCL);
      Require(write(file, Data(i), Size(i)) == static_cast<ssize_t>(Size(i)), "write");
      close(file);
    }
    Require(syncfs(Open(".", O_RDONLY)) == 0, "syncfs");
    Report(start);
  }

  void MeasureScan() const {
    std::vector<char> buffer(kLargest + 1);
    const Clock::time_point start = Clock::now();
    for (int i = 0; i < count_; i++) {
      const int file = Open(Path(i).c_str(), O_RDONLY);
      Require(read(file, buffer.data(), buffer.size()) == static_cast<ssize_t>(Size(i)), "read");
      Require(std::memcmp(buffer.data(), Data(i), Size(i)) == 0, "contents");
      close(file);
    }
    Report(start);
  }

 private:
  static constexpr size_t kLargest = 64 << 10;

  std::string Directory(int i) const { return "fill-" + std::to_string(i / per_directory_); }
  std::string Path(int i) const { return Directory(i) + "/" + std::to_string(i); }
  const char* Data(int i) const { return &data_[static_cast<size_t>(i) * 4099 % kFileSize]; }

  // In a source tree, each power of two from 256 B to 64 KiB is about equally common.
  size_t Size(int i) const {
    return size_ != 0 ? static_cast<size_t>(size_) : (kLargest - 100) >> (i * 4 % 9);
  }

  void Report(Clock::time_point start) const {
    std::printf("%.2f\n", Milliseconds(Clock::now() - start).count() * 1000 / count_);
  }

  const int count_;
  const int size_;
  const int per_directory_;
  const std::vector<char> data_ = RandomBytes(kFileSize + kLargest);
};

}  // namespace

int main(int argc, char** argv) {
  const std::string mode = argc > 1 ? argv[1] : "";
  const auto number = [=](int index) { return argc > index ? std::atoi(argv[index]) : 0; };
  if (mode == "calls") {
    bench::only = argc > 2 ? argv[2] : "";
    MeasureCalls();
  } else if (mode == "appends") {
    MeasureAppends(static_cast<size_t>(number(2)), Milliseconds(number(3)));
  } else if (mode == "updates") {
    MeasureUpdates(static_cast<size_t>(number(2)), Milliseconds(number(3)));
  } else if (mode == "log") {
    MeasureLog(static_cast<size_t>(number(2)), Milliseconds(number(3)));
  } else if (mode == "write") {
    MeasureWrite(static_cast<size_t>(number(2)));
  } else if (mode == "read") {
    MeasureRead();
  } else if (mode == "fill") {
    Tree(number(2), number(3), number(4)).MeasureFill();
  } else if (mode == "scan") {
    Tree(number(2), number(3), number(4)).MeasureScan();
  } else if (mode != "start") {
    std::fprintf(stderr, "unknown mode %s\n", mode.c_str());
    return 2;
  }
  return 0;
}
