// Times file operations, the same in a tab and on Linux. It works in the current directory, which
// is the disk's root in a tab, and prints one line for each thing measured.
//
//   files calls [PREFIX]     nanoseconds for one call of each kind, or of those whose name begins
//                            so: NAME NANOSECONDS
//   files appends SIZE TIME  appends SIZE bytes and calls fsync, for TIME ms: MICROSECONDS of each
//   files updates SIZE TIME  the same with SIZE bytes somewhere in a file of 32 MiB
//   files write MIB          milliseconds to write a new file in pieces of 64 KiB, with fsync
//   files read               milliseconds to read that file in pieces of 64 KiB
//   files fill COUNT         makes COUNT small files in directories of 100
//   files start              nothing: to time how long it takes to get here
#include <dirent.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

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
  Measure("create+unlink", [](uint64_t) {
    close(Open("short-lived", O_RDWR | O_CREAT | O_EXCL));
    Require(unlink("short-lived") == 0, "unlink");
  });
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

void Fill(int count) {
  for (int i = 0; i < count; i++) {
    const std::string directory = "fill-" + std::to_string(i / kDirectorySize);
    if (i % kDirectorySize == 0) Require(mkdir(directory.c_str(), 0755) == 0, "mkdir");
    const int file = Open((directory + "/" + std::to_string(i)).c_str(), O_WRONLY | O_CREAT);
    Require(write(file, "small", 5) == 5, "write");
    close(file);
  }
}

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
  } else if (mode == "write") {
    MeasureWrite(static_cast<size_t>(number(2)));
  } else if (mode == "read") {
    MeasureRead();
  } else if (mode == "fill") {
    Fill(number(2));
  } else if (mode != "start") {
    std::fprintf(stderr, "unknown mode %s\n", mode.c_str());
    return 2;
  }
  return 0;
}
