#include "raft-storage/posix_env.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <utility>

#include "raft-core/text.h"

namespace raft {
namespace {

constexpr size_t kPreparedAtOnce = 64 << 10;

// The status for errno after `action` on `path` failed.
Status Failure(std::string_view action, const std::string& path) {
  const int error = errno;
  StatusCode code = StatusCode::kIoError;
  if (error == ENOENT) code = StatusCode::kNotFound;
  if (error == ENOSPC || error == EDQUOT) code = StatusCode::kNoSpace;
  return Status(code, Cat("cannot ", action, " ", path, ": ", strerror(error)));
}

class PosixFile : public File {
 public:
  PosixFile(int fd, std::string path) : fd_(fd), path_(std::move(path)) {}
  ~PosixFile() override { close(fd_); }
  PosixFile(const PosixFile&) = delete;
  PosixFile& operator=(const PosixFile&) = delete;

  int fd() const { return fd_; }

  Status Write(uint64_t offset, std::string_view bytes) override {
    while (!bytes.empty()) {
      const ssize_t written = pwrite(fd_, bytes.data(), bytes.size(), static_cast<off_t>(offset));
      if (written < 0 && errno == EINTR) continue;
      if (written < 0) return Failure("write", path_);
      offset += static_cast<uint64_t>(written);
      bytes.remove_prefix(static_cast<size_t>(written));
    }
    return Status::Ok();
  }

  Status Read(uint64_t offset, size_t size, std::string* bytes) const override {
    bytes->resize(size);
    size_t done = 0;
    while (done < size) {
      const ssize_t count =
          pread(fd_, bytes->data() + done, size - done, static_cast<off_t>(offset + done));
      if (count < 0 && errno == EINTR) continue;
      if (count < 0) return Failure("read", path_);
      if (count == 0) break;
      done += static_cast<size_t>(count);
    }
    bytes->resize(done);
    return Status::Ok();
  }

  Status Sync() override {
    if (!early_sync_.ok()) return std::exchange(early_sync_, Status::Ok());
    return fdatasync(fd_) == 0 ? Status::Ok() : Failure("sync", path_);
  }

  void StartSync() override {
#if defined(__wasm__)
    // A tab's disk is written in commits of all that has changed, and a large one holds up the next
    // call for long. So it gets several small ones.
    early_sync_ = Sync();
#elif defined(__linux__)
    // Whatever goes wrong, Sync reports.
    static_cast<void>(sync_file_range(fd_, 0, 0, SYNC_FILE_RANGE_WRITE));
#endif
  }

  // A file system with a journal has to commit that, too, whenever a file has grown, or when space
  // is used for the first time that was only set aside for it. In a tab either costs the same.
  void Prepare(uint64_t offset, size_t size) override {
#if defined(__linux__) && !defined(__wasm__)
    // Of large pieces Linux makes large pages, which take longer to look through at each sync.
    const std::string zeros(std::min(size, kPreparedAtOnce), '\0');
    while (size > 0) {
      const std::string_view piece = std::string_view(zeros).substr(0, size);
      if (!Write(offset, piece).ok()) return;
      offset += piece.size();
      size -= piece.size();
    }
#else
    static_cast<void>(offset);
    static_cast<void>(size);
#endif
  }

 private:
  const int fd_;
  const std::string path_;
  // The outcome of a sync by StartSync, for the next Sync to report.
  Status early_sync_;
};

class PosixEnvironment : public Env {
 public:
  Status Open(const std::string& path, OpenMode mode, std::unique_ptr<File>* file) override {
    int flags = mode == OpenMode::kRead ? O_RDONLY : O_RDWR;
    if (mode == OpenMode::kCreate) flags |= O_CREAT | O_TRUNC;
    return OpenFile(path, flags, file);
  }

  Status Lock(const std::string& path, std::unique_ptr<File>* lock) override {
    std::unique_ptr<File> opened;
    const Status status = OpenFile(path, O_RDWR | O_CREAT, &opened);
    if (!status.ok()) return status;
    // Not a record lock: the process could take that twice, and would lose it with the first file.
    if (flock(static_cast<PosixFile*>(opened.get())->fd(), LOCK_EX | LOCK_NB) != 0) {
      if (errno != EWOULDBLOCK) return Failure("lock", path);
      return Status(StatusCode::kInUse, path + " is in use");
    }
    *lock = std::move(opened);
    return status;
  }

  Status Rename(const std::string& from, const std::string& to) override {
    return rename(from.c_str(), to.c_str()) == 0 ? Status::Ok() : Failure("rename", from);
  }

  Status Remove(const std::string& path) override {
    return unlink(path.c_str()) == 0 ? Status::Ok() : Failure("remove", path);
  }

  Status CreateDirectory(const std::string& path) override {
    const bool exists = mkdir(path.c_str(), 0777) != 0;
    if (exists && errno != EEXIST) return Failure("create", path);
    const std::string parent = path + "/..";
    const int fd = OpenDirectory(parent);
    // Whoever made it there for a node that may not look around has to make it durable.
    if (fd < 0 && exists && errno == EACCES) return Status::Ok();
    return SyncAndClose(fd, parent);
  }

  Status List(const std::string& directory, std::vector<std::string>* names) override {
    names->clear();
    DIR* stream = opendir(directory.c_str());
    if (stream == nullptr) return Failure("list", directory);
    for (errno = 0; const dirent* entry = readdir(stream); errno = 0) {
      const std::string_view name = entry->d_name;
      if (name != "." && name != "..") names->emplace_back(name);
    }
    const Status status = errno == 0 ? Status::Ok() : Failure("list", directory);
    closedir(stream);
    std::sort(names->begin(), names->end());
    return status;
  }

  Status SyncDirectory(const std::string& directory) override {
    return SyncAndClose(OpenDirectory(directory), directory);
  }

 private:
  static int OpenDirectory(const std::string& directory) {
    return open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  }

  // Takes what OpenDirectory returned.
  static Status SyncAndClose(int fd, const std::string& directory) {
    if (fd < 0) return Failure("open", directory);
    const Status status = fsync(fd) == 0 ? Status::Ok() : Failure("sync", directory);
    close(fd);
    return status;
  }

  static Status OpenFile(const std::string& path, int flags, std::unique_ptr<File>* file) {
    const int fd = open(path.c_str(), flags | O_CLOEXEC, 0666);
    if (fd < 0) return Failure("open", path);
    *file = std::make_unique<PosixFile>(fd, path);
    return Status::Ok();
  }
};

}  // namespace

Env* PosixEnv() {
  static PosixEnvironment environment;
  return &environment;
}

}  // namespace raft
