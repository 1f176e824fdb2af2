// How the cost of file operations grows with a directory, a file and a disk's history. The works of
// one size run in this order on one disk, and each relies on what the earlier ones have left.

#include <dirent.h>
#include <fcntl.h>
#include <sys/stat.h>

#include <cstdint>
#include <random>
#include <string>
#include <vector>

#include "works.h"

namespace {

constexpr int kMegabyte = 1'000'000;
constexpr int kPage = 4096;
constexpr int kPiece = 256 << 10;
constexpr int kBlock = 16 << 10;

// Prints the time of `all`, which does `count` operations that cannot be repeated.
template <typename All>
void ReportOnce(int count, All all) {
  const bench::Clock::time_point start = bench::Clock::now();
  all();
  const std::chrono::duration<double, std::nano> time = bench::Clock::now() - start;
  std::printf("%s %.1f\n", bench::current_work, time.count() / count);
  std::fflush(stdout);
}

void MakeFile(const std::string& path) {
  const int file = open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL, 0644);
  MUST(file >= 0 && close(file) == 0);
}

// Skips `.` and `..`.
const char* NextName(DIR* directory) {
  while (const dirent* entry = readdir(directory)) {
    if (entry->d_name[0] != '.') return entry->d_name;
  }
  return nullptr;
}

void Create(int size) {
  MUST(mkdir("spool", 0755) == 0 && chdir("spool") == 0);
  ReportOnce(size, [&] {
    for (int i = 0; i < size; i++) MakeFile("job" + std::to_string(i));
    MUST(fsync(open(".", O_RDONLY)) == 0);
  });
}

void List(int size) {
  ReportOnce(size, [&] {
    DIR* const directory = opendir("spool");
    MUST(directory != nullptr);
    int count = 0;
    while (NextName(directory) != nullptr) count++;
    MUST(count == size);
  });
}

// A spool that keeps its size: the first job goes, and a new one comes.
void TakeFirst(int size) {
  MUST(chdir("spool") == 0);
  bench::Report([&](uint64_t) {
    DIR* const directory = opendir(".");
    MUST(directory != nullptr);
    const char* const name = NextName(directory);
    MUST(name != nullptr && unlink(name) == 0 && closedir(directory) == 0);
    MakeFile("job" + std::to_string(size++));
  });
}

void DeleteWhileListing(int size) {
  MUST(chdir("spool") == 0);
  ReportOnce(size, [&] {
    DIR* const directory = opendir(".");
    MUST(directory != nullptr);
    while (const char* name = NextName(directory)) MUST(unlink(name) == 0);
    MUST(rmdir("../spool") == 0);
  });
}

std::mt19937_64 generator;  // NOLINT(bugprone-random-generator-seed)

// Browsers compress what they store, so the data must not repeat within a piece.
std::vector<uint64_t> RandomBytes(int size) {
  std::vector<uint64_t> words(size / sizeof(uint64_t));
  for (uint64_t& word : words) word = generator();
  return words;
}

int PiecesIn(int megabytes) { return megabytes * kMegabyte / kPiece; }

int Open(const char* path, int flags) {
  const int file = open(path, flags, 0644);
  MUST(file >= 0);
  return file;
}

void Write(int size) {
  const int file = Open("data", O_WRONLY | O_CREAT);
  const std::vector<uint64_t> piece = RandomBytes(kPiece);
  ReportOnce(size, [&] {
    for (int i = 0; i < PiecesIn(size); i++) MUST(write(file, piece.data(), kPiece) == kPiece);
    MUST(fsync(file) == 0);
  });
}

void Read(int size) {
  const int file = Open("data", O_RDONLY);
  std::vector<char> piece(kPiece);
  ReportOnce(size, [&] {
    for (int i = 0; i < PiecesIn(size); i++) MUST(read(file, piece.data(), kPiece) == kPiece);
  });
}

void AccessRandomly(int size, bool writes) {
  constexpr int kAccesses = 1000;
  const int file = Open("data", O_RDWR);
  std::vector<uint64_t> page = RandomBytes(kPage);
  ReportOnce(kAccesses, [&] {
    for (int i = 0; i < kAccesses; i++) {
      const auto at = static_cast<off_t>(generator() % (PiecesIn(size) * (kPiece / kPage))) * kPage;
      MUST((writes ? pwrite(file, page.data(), kPage, at) : pread(file, page.data(), kPage, at)) ==
           kPage);
    }
    MUST(fsync(file) == 0);
  });
}

void ReadRandomly(int size) { AccessRandomly(size, false); }

void WriteRandomly(int size) { AccessRandomly(size, true); }

// Writes the file again, in four passes over every fourth block.
void ReadScatteredRandomly(int size) {
  constexpr int kPasses = 4;
  const int file = Open("data", O_WRONLY | O_TRUNC);
  const std::vector<uint64_t> piece = RandomBytes(kPiece);
  for (int pass = 0; pass < kPasses; pass++) {
    for (int block = pass; block < PiecesIn(size) * (kPiece / kBlock); block += kPasses) {
      const auto* const bytes = reinterpret_cast<const char*>(piece.data());
      const off_t at = off_t{block} * kBlock;
      MUST(pwrite(file, bytes + at % kPiece, kBlock, at) == kBlock);
    }
    MUST(fsync(file) == 0);
  }
  ReadRandomly(size);
  MUST(unlink("data") == 0);
}

void Rotate(int size) {
  constexpr int kKept = 4;
  const std::vector<uint64_t> lines = RandomBytes(2 * kBlock);
  ReportOnce(size, [&] {
    for (int i = 0; i < size; i++) {
      const int file = Open("log", O_WRONLY | O_CREAT | O_APPEND);
      MUST(write(file, lines.data(), 2 * kBlock) == 2 * kBlock);
      MUST(fsync(file) == 0 && close(file) == 0);
      MUST(rename("log", ("log." + std::to_string(i % kKept)).c_str()) == 0);
    }
  });
}

}  // namespace

int main(int argc, char** argv) {
  return bench::Main(
      argc, argv,
      {
          {"create", 10'000, "Creating files in one directory", Create},
          {"list", 10'000, "Listing a directory after a restart", List},
          {"first", 10'000, "Taking a directory's first file", TakeFirst},
          {"delete", 10'000, "Deleting files while listing", DeleteWhileListing},
          {"write", 50, "Writing a file, by MB", Write},
          {"read", 50, "Reading a file in order, by MB", Read},
          {"random-read", 50, "Reading 4 KiB of a file at random, by MB", ReadRandomly},
          {"random-write", 50, "Overwriting 4 KiB of a file at random, by MB", WriteRandomly},
          {"scattered", 50, "Reading 4 KiB at random after scattered writes, by MB",
           ReadScatteredRandomly},
          {"rotate", 300, "Rotating a log", Rotate},
      });
}
