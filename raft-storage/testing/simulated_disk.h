// SimulatedDisk: one directory in memory that fails as disks do, on demand and repeatably.
//
// It counts the operations that change anything. A fault can be placed at any of them, so that a
// test can run a workload once for each operation instead of hoping for the right moment. What was
// not synced may be lost with the power, in whole or in part: data and names apart, the later and
// not the earlier, lengths without contents.
#ifndef RAFT_STORAGE_TESTING_SIMULATED_DISK_H_
#define RAFT_STORAGE_TESTING_SIMULATED_DISK_H_

#include <cstdint>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "raft-storage/env.h"

namespace raft {

enum class Fault {
  // Neither this operation nor any later one happens; all report kIoError.
  kCrash,
  // The disk is full. A write leaves half of its bytes; what a sync was to make durable waits.
  kNoSpace,
  // Like kIoError, but it reports a full disk, as NFS and thin provisioning do at a sync.
  kLateNoSpace,
  // A write leaves half of its bytes. What a sync was to make durable never will be, although it
  // can still be read: so do Linux's file systems.
  kIoError,
  // A sync reports success, and what it was to make durable never will be. Others succeed.
  kLostSync,
};

// What a power loss leaves of the changes that were not synced.
struct Survival {
  static constexpr size_t kAll = std::numeric_limits<size_t>::max();
  // How many changes of names survive, oldest first.
  size_t names = 0;
  // How many of the bytes written to each file survive, oldest first.
  size_t bytes = 0;
  // The other way round: those bytes are lost, while later ones and the file's size survive.
  bool later_only = false;
};

// What a disk has done, from which a simulation can tell how long that took.
struct DiskTraffic {
  uint64_t written_bytes = 0;
  uint64_t read_bytes = 0;
  uint64_t syncs = 0;
};

class SimulatedDisk : public Env {
 public:
  // Files and locks must be closed before the disk is destroyed.
  Status Open(const std::string& path, OpenMode mode, std::unique_ptr<File>* file) override;
  Status Lock(const std::string& path, std::unique_ptr<File>* lock) override;
  Status Rename(const std::string& from, const std::string& to) override;
  Status Remove(const std::string& path) override;
  Status CreateDirectory(const std::string& path) override;
  Status List(const std::string& directory, std::vector<std::string>* names) override;
  Status SyncDirectory(const std::string& directory) override;

  // The changing operations so far; the next one has this number.
  uint64_t operations() const { return operations_; }
  // Lets the operation of that number fail; replaces the fault that was planned.
  void FailAt(uint64_t operation, Fault fault) {
    fault_at_ = operation;
    fault_ = fault;
  }
  // The other calls so far: Read, List, CreateDirectory, and Open of an existing file.
  uint64_t reads() const { return reads_; }
  // Lets the call of that number fail with kIoError.
  void FailReadAt(uint64_t read) { failing_read_ = read; }
  // Writes that lengthen a file and take all files together beyond this many bytes fail with
  // kNoSpace.
  void SetCapacity(uint64_t bytes) { capacity_ = bytes; }
  // The size of all files together.
  uint64_t UsedBytes() const;
  // Since the disk was made, or since ResetTraffic.
  const DiskTraffic& traffic() const { return traffic_; }
  void ResetTraffic() { traffic_ = {}; }

  // The same disk after the power was lost and came back. This one is unchanged.
  std::unique_ptr<SimulatedDisk> AfterPowerLoss(const Survival& survival) const;
  // The ways to lose power that make a difference now: each count of names with each count of
  // bytes, or with about `counts` of them where more bytes of a file are not synced. The first
  // loses all that can be lost.
  std::vector<Survival> Survivals(size_t counts = 1024) const;

  // For damage: the current content of a file, durable at once. REQUIRES: it exists.
  std::string Content(const std::string& path) const;
  void SetContent(const std::string& path, std::string content);

 private:
  friend class SimulatedFile;

  struct Write {
    uint64_t offset;
    std::string bytes;
  };
  struct Inode {
    std::string content;
    std::string durable;
    std::vector<Write> unsynced;
    bool locked = false;
  };
  using Names = std::map<std::string, std::shared_ptr<Inode>>;
  struct NameChange {
    std::string removed;
    // Null: nothing is bound.
    std::shared_ptr<Inode> inode;
    std::string bound;
  };

  // Counts an operation and returns the fault that it meets, if any. After kCrash nothing happens.
  std::optional<Fault> Begin();
  Status BeginRead();
  static Status Outcome(std::optional<Fault> fault);
  static void Apply(const Write& write, std::string* content);
  static void Apply(const NameChange& change, Names* names);
  // Counts an operation that changes names wholly or not at all.
  Status Change(NameChange change);

  Names names_;
  Names durable_names_;
  std::vector<NameChange> unsynced_names_;
  uint64_t operations_ = 0;
  uint64_t fault_at_ = std::numeric_limits<uint64_t>::max();
  Fault fault_ = Fault::kCrash;
  uint64_t reads_ = 0;
  uint64_t failing_read_ = std::numeric_limits<uint64_t>::max();
  bool crashed_ = false;
  DiskTraffic traffic_;
  uint64_t capacity_ = std::numeric_limits<uint64_t>::max();
};

}  // namespace raft

#endif  // RAFT_STORAGE_TESTING_SIMULATED_DISK_H_
