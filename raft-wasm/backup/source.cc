#include "raft-wasm/backup/source.h"

#include <fcntl.h>
#include <sys/file.h>

#include <algorithm>
#include <cerrno>
#include <functional>
#include <utility>

#include "raft-core/text.h"
#include "raft-storage/crc32c.h"
#include "raft-storage/node_files.h"
#include "raft-storage/numbered_file.h"
#include "raft-storage/segment_reader.h"
#include "raft-wasm/backup/backup_file.h"
#include "raft-wasm/net/descriptor.h"

namespace raftd::backup {
namespace {

using raft::Cat;
using raft::Index;
using raft::Status;
using raft::StatusCode;

// The log is read in batches of this size, since it may be larger than the state.
constexpr uint64_t kReplayBatchBytes = 4 << 20;

// The members' memory limits decide which commands are refused, so a change of the members must
// have the effect that it had on the old nodes.
Status ReplayChange(const raft::Entry& entry, raft::Membership* membership,
                    redis::Database* database) {
  raft::MembershipChange change;
  if (Status status = raft::DecodeChange(entry.data.view(), &change); !status.ok()) return status;
  // Every node ignores a change that does not fit.
  const raft::MembershipResult changed = raft::ApplyChange(*membership, change);
  if (changed.status.ok()) *membership = changed.membership;
  std::vector<uint64_t> members;
  for (const raft::NodeId id : membership->Members()) members.push_back(id.value());
  database->KeepLimitsOf(members);
  return Status::Ok();
}

class FileSource final : public Source {
 public:
  explicit FileSource(std::unique_ptr<Reader> reader) : reader_(std::move(reader)) {}

  raft::LogPosition last() const override { return reader_->header().position; }
  uint32_t checksum() const override { return reader_->checksum(); }

  std::vector<std::string> Warnings() const override {
    return {Cat("the backup began at ", TimeText(reader_->header().time_ms), " and ends at entry ",
                last().index, "; writes that were acknowledged later may be missing")};
  }

  // The database reads only snapshots.
  Status Load(raft::DataDirectory* scratch, redis::Database* database) override {
    raft::SnapshotInfo info = {last(), {}};
    info.membership.voters = {raft::NodeId(1)};
    std::unique_ptr<raft::SnapshotWriter> writer;
    Status status = raft::SnapshotWriter::Create(scratch, {}, info, &writer);
    std::string chunk;
    do {
      if (status.ok()) status = reader_->Read(&chunk);
      if (status.ok()) status = writer->Append(chunk);
    } while (status.ok() && !chunk.empty());
    if (status.ok()) status = writer->Finish();
    if (!status.ok()) return status;
    std::unique_ptr<raft::SnapshotReader> snapshot;
    status = raft::SnapshotReader::Open(scratch->env(), scratch->path(), last().index, &snapshot);
    return status.ok() ? database->Restore(snapshot.get()) : status;
  }

 private:
  const std::unique_ptr<Reader> reader_;
};

// The latest intact snapshot and every entry after it. A node cannot know that its last entries are
// committed, although a leader may have acknowledged them, so none is dropped.
class DirectorySource final : public Source {
 public:
  DirectorySource(raft::Env* env, std::string path) : env_(env), path_(std::move(path)) {}

  Status Verify() {
    Status status = Lock();
    if (status.ok()) status = raft::ReadNodeFiles(env_, path_, &files_, 0);
    if (status.code() == StatusCode::kCorruption) {
      const std::string report = status.message();
      return Status(status.code(),
                    Cat(report.substr(0, report.find(Cat(". ", raft::kReplaceNode))),
                        "; use another source, or restore from the copy of its intact part that "
                        "`raftlog repair` makes"));
    }
    if (!status.ok() && status.code() != StatusCode::kNotFound) return status;
    // The first entry only names the first members.
    if (!status.ok() || last().index <= Index(1)) {
      return Status(StatusCode::kNotFound,
                    Cat(path_,
                        " holds no data of a node; give --restore a backup file, or the "
                        "--data directory of a node that was in the cluster"));
    }
    // The last segment is read again with the others.
    files_.log.entries = std::vector<raft::Entry>();
    checksum_ = raft::Crc32c(Cat(files_.state.identity.cluster, " ", last().index));
    std::unique_ptr<raft::SnapshotReader> snapshot;
    status = OpenSnapshot(&snapshot);
    std::string chunk;
    do {
      if (status.ok()) status = snapshot->Read(&chunk);
      checksum_ = raft::Crc32c(chunk, checksum_);
    } while (status.ok() && !chunk.empty());
    if (!status.ok()) return status;
    return ForEachEntry([this](const raft::Entry& entry) {
      checksum_ = raft::Crc32c(entry.data.view(), checksum_);
      return Status::Ok();
    });
  }

  raft::LogPosition last() const override {
    // A snapshot that was received and not yet installed replaces the log.
    const raft::LogPosition& snapshot = files_.snapshot.position;
    return files_.log.terms.Contains(snapshot) ? files_.log.terms.last() : snapshot;
  }
  uint32_t checksum() const override { return checksum_; }

  std::vector<std::string> Warnings() const override {
    std::vector<std::string> warnings = {Cat(
        "the log of node ", files_.state.identity.node.value(), " ends at entry ", last().index,
        "; writes that this node had not received are missing, even if they were acknowledged")};
    const Index committed = std::max(
        {files_.state.hard_state.commit, files_.log.mark.commit, files_.snapshot.position.index});
    if (committed < last().index) {
      warnings.push_back(Cat("the entries after ", committed,
                             " are not known to be committed; they were kept, so the data may "
                             "include writes that were never acknowledged"));
    }
    if (files_.log.torn_bytes > 0) {
      warnings.push_back(Cat("an incomplete write of ", files_.log.torn_bytes,
                             " bytes at the end of the log was left out"));
    }
    for (const Index index : files_.damaged_snapshots) {
      warnings.push_back(Cat("the snapshot of entry ", index,
                             " is damaged; an older one and the log were used instead"));
    }
    return warnings;
  }

  Status Load(raft::DataDirectory* /*scratch*/, redis::Database* database) override {
    std::unique_ptr<raft::SnapshotReader> snapshot;
    Status status = OpenSnapshot(&snapshot);
    if (status.ok()) status = database->Restore(snapshot.get());
    if (!status.ok()) return status;
    raft::Membership membership = raft::FromConfState(snapshot->info().membership).membership;
    return ForEachEntry([&](const raft::Entry& entry) {
      if (entry.type != raft::EntryType::kNormal) return ReplayChange(entry, &membership, database);
      if (entry.data.empty()) return Status::Ok();
      redis::Applied applied;
      const Status outcome = database->Apply(entry.index, entry.data.view(), &applied);
      // Every node skips such an entry.
      return outcome.code() == StatusCode::kMalformed ? Status::Ok() : outcome;
    });
  }

 private:
  // Keeps the node from changing its files. Env::Lock would write to the directory, and would keep
  // several new nodes from reading it concurrently.
  Status Lock() {
    lock_ = Descriptor(open(Cat(path_, "/", raft::kLockName).c_str(), O_RDONLY | O_CLOEXEC));
    if (!lock_.ok() || flock(lock_.get(), LOCK_SH | LOCK_NB) == 0 || errno != EWOULDBLOCK) {
      return Status::Ok();
    }
    return Status(StatusCode::kInUse,
                  Cat(path_, " is in use by a running node; stop it, or use `raftd backup`"));
  }

  Status OpenSnapshot(std::unique_ptr<raft::SnapshotReader>* snapshot) const {
    return raft::SnapshotReader::Open(env_, path_, files_.snapshot.position.index, snapshot);
  }

  // Visits the entries after the snapshot, in order, until the first error.
  Status ForEachEntry(const std::function<Status(const raft::Entry&)>& visit) const {
    const std::vector<raft::SegmentHeader>& segments = files_.log.segments;
    Index next = files_.snapshot.position.index.Next();
    for (auto segment = segments.begin(); segment != segments.end(); ++segment) {
      // Each later segment replaces what follows its own start.
      Index end = last().index.Next();
      for (auto later = segment + 1; later != segments.end(); ++later) {
        end = std::min(end, later->previous.index.Next());
      }
      raft::SegmentReader reader(Cat(path_, "/", raft::NumberedName("log-", segment->sequence)),
                                 segment->previous.index.Next());
      while (next < end) {
        std::vector<raft::Entry> entries;
        raft::EntryBatch batch(kReplayBatchBytes, &entries);
        Status status = reader.Read(env_, next, end, &batch);
        for (const raft::Entry& entry : entries) {
          if (status.ok()) status = visit(entry);
        }
        if (!status.ok()) return status;
        next = next + entries.size();
      }
    }
    return Status::Ok();
  }

  raft::Env* const env_;
  const std::string path_;
  Descriptor lock_;
  raft::NodeFiles files_;
  uint32_t checksum_ = 0;
};

}  // namespace

Status Source::Open(raft::Env* env, const std::string& path, std::unique_ptr<Source>* source) {
  std::vector<std::string> names;
  const bool can_list = env->List(path, &names).ok();
  if (names.empty()) {
    std::unique_ptr<Reader> reader;
    const Status status = Reader::Open(env, path, &reader);
    if (status.ok()) *source = std::make_unique<FileSource>(std::move(reader));
    // Reading an empty directory fails in this way.
    if (!can_list || status.code() != StatusCode::kIoError) return status;
  }
  auto directory = std::make_unique<DirectorySource>(env, path);
  const Status status = directory->Verify();
  if (status.ok()) *source = std::move(directory);
  return status;
}

}  // namespace raftd::backup
