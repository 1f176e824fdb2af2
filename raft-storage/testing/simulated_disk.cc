#include "raft-storage/testing/simulated_disk.h"

#include <algorithm>
#include <utility>

#include "raft-core/check.h"
#include "raft-core/text.h"

namespace raft {

class SimulatedFile : public File {
 public:
  SimulatedFile(SimulatedDisk* disk, std::shared_ptr<SimulatedDisk::Inode> inode, bool is_lock)
      : disk_(disk), inode_(std::move(inode)), is_lock_(is_lock) {}
  ~SimulatedFile() override {
    if (is_lock_) inode_->locked = false;
  }

  Status Write(uint64_t offset, std::string_view bytes) override {
    std::string* const content = &inode_->content;
    RAFT_CHECK(offset <= content->size(), "write at ", offset, " of ", content->size());
    std::optional<Fault> fault = disk_->Begin();
    if (fault == Fault::kCrash) return SimulatedDisk::Outcome(fault);
    const uint64_t end = offset + bytes.size();
    if (end > content->size() && disk_->UsedBytes() + (end - content->size()) > disk_->capacity_) {
      fault = Fault::kNoSpace;
    }
    const Status outcome = SimulatedDisk::Outcome(fault);
    if (!outcome.ok()) bytes = bytes.substr(0, bytes.size() / 2);
    disk_->traffic_.written_bytes += bytes.size();
    inode_->unsynced.push_back({offset, std::string(bytes)});
    SimulatedDisk::Apply(inode_->unsynced.back(), content);
    return outcome;
  }

  // Not an operation of its own, since it reports nothing.
  void Prepare(uint64_t offset, size_t size) override {
    RAFT_CHECK(offset == inode_->content.size(), "prepared at ", offset, " of ",
               inode_->content.size());
    if (disk_->crashed_ || disk_->UsedBytes() + size > disk_->capacity_) return;
    disk_->traffic_.written_bytes += size;
    inode_->unsynced.push_back({offset, std::string(size, '\0')});
    SimulatedDisk::Apply(inode_->unsynced.back(), &inode_->content);
  }

  Status Read(uint64_t offset, size_t size, std::string* bytes) const override {
    if (Status status = disk_->BeginRead(); !status.ok()) return status;
    const std::string& content = inode_->content;
    *bytes = content.substr(static_cast<size_t>(std::min<uint64_t>(offset, content.size())), size);
    disk_->traffic_.read_bytes += bytes->size();
    return Status::Ok();
  }

  Status Sync() override {
    ++disk_->traffic_.syncs;
    const std::optional<Fault> fault = disk_->Begin();
    if (fault == Fault::kCrash || fault == Fault::kNoSpace) return SimulatedDisk::Outcome(fault);
    if (!fault.has_value()) {
      for (const auto& write : inode_->unsynced) SimulatedDisk::Apply(write, &inode_->durable);
    }
    inode_->unsynced.clear();
    return SimulatedDisk::Outcome(fault);
  }

 private:
  SimulatedDisk* const disk_;
  const std::shared_ptr<SimulatedDisk::Inode> inode_;
  const bool is_lock_;
};

Status SimulatedDisk::Open(const std::string& path, OpenMode mode, std::unique_ptr<File>* file) {
  if (mode == OpenMode::kCreate) {
    // An existing file is replaced rather than emptied; who reopens the path cannot tell.
    const Status status = Change({{}, std::make_shared<Inode>(), path});
    if (!status.ok()) return status;
  } else if (Status status = BeginRead(); !status.ok()) {
    return status;
  }
  const auto found = names_.find(path);
  if (found == names_.end()) return Status(StatusCode::kNotFound, Cat(path, " does not exist"));
  *file = std::make_unique<SimulatedFile>(this, found->second, false);
  return Status::Ok();
}

Status SimulatedDisk::Lock(const std::string& path, std::unique_ptr<File>* lock) {
  if (!names_.contains(path)) {
    const Status status = Change({{}, std::make_shared<Inode>(), path});
    if (!status.ok()) return status;
  }
  const std::shared_ptr<Inode>& inode = names_[path];
  if (std::exchange(inode->locked, true)) return Status(StatusCode::kInUse);
  *lock = std::make_unique<SimulatedFile>(this, inode, true);
  return Status::Ok();
}

Status SimulatedDisk::Rename(const std::string& from, const std::string& to) {
  const auto found = names_.find(from);
  if (found == names_.end()) return Status(StatusCode::kNotFound, Cat(from, " does not exist"));
  return Change({from, found->second, to});
}

Status SimulatedDisk::Remove(const std::string& path) {
  if (!names_.contains(path)) return Status(StatusCode::kNotFound, Cat(path, " does not exist"));
  return Change({path, nullptr, {}});
}

Status SimulatedDisk::CreateDirectory(const std::string&) { return BeginRead(); }

Status SimulatedDisk::List(const std::string& directory, std::vector<std::string>* names) {
  names->clear();
  if (Status status = BeginRead(); !status.ok()) return status;
  for (const auto& [path, inode] : names_) {
    if (path.starts_with(directory + "/")) names->push_back(path.substr(directory.size() + 1));
  }
  return Status::Ok();
}

Status SimulatedDisk::SyncDirectory(const std::string&) {
  ++traffic_.syncs;
  const std::optional<Fault> fault = Begin();
  if (fault == Fault::kCrash || fault == Fault::kNoSpace) return Outcome(fault);
  if (!fault.has_value()) {
    for (const NameChange& change : unsynced_names_) Apply(change, &durable_names_);
  }
  unsynced_names_.clear();
  return Outcome(fault);
}

std::unique_ptr<SimulatedDisk> SimulatedDisk::AfterPowerLoss(const Survival& survival) const {
  auto disk = std::make_unique<SimulatedDisk>();
  disk->names_ = durable_names_;
  for (size_t i = 0; i < std::min(survival.names, unsynced_names_.size()); ++i) {
    Apply(unsynced_names_[i], &disk->names_);
  }
  for (auto& [path, inode] : disk->names_) {
    std::string content = inode->durable;
    size_t first_bytes = survival.bytes;
    for (const Write& write : inode->unsynced) {
      const size_t split = std::min(first_bytes, write.bytes.size());
      first_bytes -= split;
      if (survival.later_only) {
        // The empty write lengthens the file.
        Apply({write.offset + write.bytes.size(), {}}, &content);
        Apply({write.offset + split, write.bytes.substr(split)}, &content);
      } else {
        Apply({write.offset, write.bytes.substr(0, split)}, &content);
      }
    }
    inode = std::make_shared<Inode>(Inode{content, content, {}});
  }
  disk->durable_names_ = disk->names_;
  return disk;
}

std::vector<Survival> SimulatedDisk::Survivals(size_t counts) const {
  size_t unsynced = 0;
  for (const auto& [path, inode] : names_) {
    size_t bytes = 0;
    for (const Write& write : inode->unsynced) bytes += write.bytes.size();
    unsynced = std::max(unsynced, bytes);
  }
  const size_t step = (unsynced + counts - 1) / counts;
  std::vector<Survival> survivals;
  for (size_t names = 0; names <= unsynced_names_.size(); ++names) {
    for (size_t bytes = 0; bytes < unsynced; bytes += step) survivals.push_back({names, bytes});
    survivals.push_back({names, Survival::kAll});
    for (size_t bytes = 1; bytes <= unsynced; bytes += step) {
      survivals.push_back({names, bytes, true});
    }
  }
  return survivals;
}

std::string SimulatedDisk::Content(const std::string& path) const {
  const auto found = names_.find(path);
  RAFT_CHECK(found != names_.end(), path);
  return found->second->content;
}

void SimulatedDisk::SetContent(const std::string& path, std::string content) {
  const auto found = names_.find(path);
  RAFT_CHECK(found != names_.end(), path);
  *found->second = Inode{content, content, {}};
}

std::optional<Fault> SimulatedDisk::Begin() {
  const bool planned = operations_++ == fault_at_;
  if (planned && fault_ == Fault::kCrash) crashed_ = true;
  if (crashed_) return Fault::kCrash;
  return planned ? std::optional(fault_) : std::nullopt;
}

Status SimulatedDisk::BeginRead() {
  return reads_++ == failing_read_ ? Status(StatusCode::kIoError) : Status::Ok();
}

Status SimulatedDisk::Outcome(std::optional<Fault> fault) {
  if (!fault.has_value() || fault == Fault::kLostSync) return Status::Ok();
  const bool is_full = fault == Fault::kNoSpace || fault == Fault::kLateNoSpace;
  return Status(is_full ? StatusCode::kNoSpace : StatusCode::kIoError);
}

void SimulatedDisk::Apply(const Write& write, std::string* content) {
  content->resize(std::max<size_t>(content->size(), write.offset + write.bytes.size()));
  content->replace(write.offset, write.bytes.size(), write.bytes);
}

void SimulatedDisk::Apply(const NameChange& change, Names* names) {
  names->erase(change.removed);
  if (change.inode != nullptr) (*names)[change.bound] = change.inode;
}

Status SimulatedDisk::Change(NameChange change) {
  const Status outcome = Outcome(Begin());
  if (!outcome.ok()) return outcome;
  Apply(change, &names_);
  unsynced_names_.push_back(std::move(change));
  return outcome;
}

uint64_t SimulatedDisk::UsedBytes() const {
  uint64_t bytes = 0;
  for (const auto& [path, inode] : names_) bytes += inode->content.size();
  return bytes;
}

}  // namespace raft
