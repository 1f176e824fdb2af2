// Env: the files of a node as raft-storage sees them. Everything it does to a disk goes through
// here, so that tests can put a disk that fails in place of the real one
// (testing/simulated_disk.h).
//
// Errors: kNotFound, kNoSpace (the disk or a quota is full; may pass), kInUse and kIoError (all
// others). Messages name the file, what was tried and the cause.
#ifndef RAFT_STORAGE_ENV_H_
#define RAFT_STORAGE_ENV_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "raft-core/status.h"

namespace raft {

// An open file, closed with its owner.
class File {
 public:
  virtual ~File() = default;
  // Writes all of `bytes` at `offset`, which is at most the file's size. After an error any part of
  // them may be in the file.
  virtual Status Write(uint64_t offset, std::string_view bytes) = 0;
  // Sets *bytes to the `size` bytes at `offset`, or to as many as there are before the end.
  virtual Status Read(uint64_t offset, size_t size, std::string* bytes) const = 0;
  // Returns ok only when everything written so far is durable. After kIoError nobody knows what is,
  // and a later success says nothing about the bytes that were written before.
  virtual Status Sync() = 0;
  // May begin to make durable what was written so far, and promises nothing: the next Sync, of
  // any file, has less to do.
  virtual void StartSync() {}
  // May write `size` zeros at `offset`, the end of the file, where that makes later syncs quicker:
  // those of bytes that are written over them, since the file does not grow. Whatever goes wrong,
  // writing there finds out.
  virtual void Prepare(uint64_t /*offset*/, size_t /*size*/) {}
};

enum class OpenMode {
  kRead,
  kWrite,   // an existing file, for reading and writing
  kCreate,  // a new file for reading and writing; an existing one is emptied
};

class Env {
 public:
  virtual ~Env() = default;
  virtual Status Open(const std::string& path, OpenMode mode, std::unique_ptr<File>* file) = 0;
  // Takes what only one owner in the world can have; it is given back when *lock is destroyed, or
  // with the process. Creates the file. Errors: kInUse.
  virtual Status Lock(const std::string& path, std::unique_ptr<File>* lock) = 0;
  // Replaces `to`, if there is one, atomically. Durable after SyncDirectory, as is Remove.
  virtual Status Rename(const std::string& from, const std::string& to) = 0;
  virtual Status Remove(const std::string& path) = 0;
  // Creates a directory and makes that durable. It may exist already.
  virtual Status CreateDirectory(const std::string& path) = 0;
  // The names in the directory, in alphabetical order.
  virtual Status List(const std::string& directory, std::vector<std::string>* names) = 0;
  // Returns ok only when the names in the directory are durable.
  virtual Status SyncDirectory(const std::string& directory) = 0;
};

// The ending of a file that has no name of its own yet. Whatever a crash leaves of those may go.
inline constexpr std::string_view kTemporarySuffix = ".tmp";

// Reads a whole file.
Status ReadFile(Env* env, const std::string& path, std::string* content);

// Gives a finished temporary file (`name` with kTemporarySuffix) its name and makes both durable.
// After an error the name may stand for the old file or for the new one, each of them whole.
Status PublishFile(Env* env, const std::string& directory, const std::string& name, File* file);

// Makes a file appear whole or not at all, and durable. *file, unless null, is then the open file.
// Errors: as PublishFile.
Status WriteFileAtomically(Env* env, const std::string& directory, const std::string& name,
                           std::string_view content, std::unique_ptr<File>* file);

// Removes the temporary files that a crash left in the directory.
Status RemoveTemporaryFiles(Env* env, const std::string& directory);

}  // namespace raft

#endif  // RAFT_STORAGE_ENV_H_
