#include "raft-wasm/backup/restore.h"

#include <algorithm>
#include <array>
#include <memory>
#include <string>
#include <vector>

#include "raft-core/text.h"
#include "raft-storage/checked_block.h"
#include "raft-storage/crc32c.h"
#include "raft-storage/node_files.h"
#include "raft-wasm/backup/source.h"

namespace raftd::backup {
namespace {

using raft::Cat;
using raft::LogLevel;
using raft::Status;
using raft::StatusCode;

constexpr std::string_view kNameInfix = "-restored-";
constexpr size_t kSuffixDigits = 8;

// The marker is a restore's first file, and renaming it is the last step.
constexpr std::string_view kUnfinishedMarker = "restoring";
constexpr std::string_view kFinishedMarker = "restored";
constexpr std::string_view kMarkerMagic = "RAFTRS1\n";

struct Marker {
  // Ends the cluster's name.
  uint64_t suffix = 0;
  // Of the source's data and the first members.
  uint64_t fingerprint = 0;
  // Of the source's path.
  uint64_t path_checksum = 0;
};

Status Refuse(std::string message) {
  return Status(StatusCode::kInvalidConfig, std::move(message));
}

// The name without what a restore has added.
std::string_view BaseName(std::string_view name) {
  const size_t infix = name.rfind(kNameInfix);
  if (infix == std::string_view::npos) return name;
  const std::string_view suffix = name.substr(infix + kNameInfix.size());
  const bool is_added = suffix.size() == kSuffixDigits &&
                        suffix.find_first_not_of("0123456789abcdef") == std::string_view::npos;
  return is_added ? name.substr(0, infix) : name;
}

std::string RestoredName(std::string_view name, const Marker& marker) {
  std::string digits(kSuffixDigits, '0');
  raft::AppendNumber(&digits, marker.suffix, 16);
  return Cat(BaseName(name), kNameInfix, digits.substr(digits.size() - kSuffixDigits));
}

// Addresses are left out: each node may reach the others in its own way.
uint32_t Fingerprint(const Source& source, const Options& options) {
  std::string text = Cat(source.checksum());
  for (const auto& [id, address] : options.peers) text += Cat(" ", id.value());
  return raft::Crc32c(text);
}

Status ReadMarker(raft::Env* env, const std::string& directory, Marker* marker) {
  const std::string path = Cat(directory, "/", kFinishedMarker);
  std::string block;
  if (Status status = raft::ReadFile(env, path, &block); !status.ok()) return status;
  std::array<uint64_t, 3> numbers = {};
  if (!raft::DecodeCheckedBlock(block, kMarkerMagic, numbers)) {
    return Status(StatusCode::kCorruption,
                  Cat(path,
                      " is damaged; delete it, and start the node without --restore and "
                      "with the --cluster that RAFT.INFO shows on the other nodes"));
  }
  *marker = {numbers[0], numbers[1], numbers[2]};
  return Status::Ok();
}

// A missing directory counts as empty.
Status ListIfExists(raft::Env* env, const std::string& directory, std::vector<std::string>* names) {
  const Status status = env->List(directory, names);
  return status.code() == StatusCode::kNotFound ? Status::Ok() : status;
}

bool Has(const std::vector<std::string>& names, std::string_view name) {
  return std::find(names.begin(), names.end(), name) != names.end();
}

// Whether no node has written to the directory's log, if it has one.
bool HasUnusedLog(raft::Env* env, const std::string& directory) {
  raft::LogContent log;
  const Status status = raft::ReadLog(env, directory, &log, 0);
  return status.ok() ? log.IsNew() : status.code() == StatusCode::kNotFound;
}

// A restore takes only an empty directory, or one with the remains of an unfinished restore.
Status CheckIsFree(raft::Env* env, const std::string& directory) {
  std::vector<std::string> names;
  if (Status status = ListIfExists(env, directory, &names); !status.ok()) return status;
  if (Has(names, kUnfinishedMarker) && HasUnusedLog(env, directory)) return Status::Ok();
  const auto other = std::find_if(names.begin(), names.end(), [](const std::string& name) {
    return name != raft::kLockName && name != "lost+found" &&
           name != Cat(kUnfinishedMarker, raft::kTemporarySuffix);
  });
  if (other == names.end()) return Status::Ok();
  return Refuse(Cat(directory, " is not empty (it has ", *other,
                    "), and --restore never overwrites data; give --data a new directory, or "
                    "leave out --restore to run the node that is there"));
}

Status RemoveSnapshots(raft::DataDirectory* directory) {
  std::vector<raft::Index> snapshots;
  Status status = raft::ListSnapshots(directory->env(), directory->path(), &snapshots);
  for (const raft::Index index : snapshots) {
    if (status.ok()) status = raft::RemoveSnapshot(directory, index);
  }
  return status;
}

// Writes a snapshot with the source's data and the new members, an empty log and an empty vote. A
// node installs such a snapshot when it starts.
Status WriteNodeFiles(const Options& options, Source* source, raft::DataDirectory* directory,
                      redis::Database* database) {
  Status status = RemoveSnapshots(directory);
  if (status.ok()) status = source->Load(directory, database);
  if (status.ok()) status = RemoveSnapshots(directory);
  // The addresses, removed ids and memory limits are those of the old members.
  database->set_node_data({});
  database->KeepLimitsOf({});

  const raft::Identity identity = {ClusterNumber(options.cluster), options.id};
  raft::SnapshotInfo info = {{source->last().term, source->last().index + kIndexGap}, {}};
  for (const auto& [id, address] : options.peers) info.membership.voters.push_back(id);
  std::unique_ptr<raft::SnapshotWriter> writer;
  std::unique_ptr<raft::Log> log;
  std::unique_ptr<raft::StateFile> state;
  if (status.ok()) status = raft::SnapshotWriter::Create(directory, identity, info, &writer);
  if (status.ok()) status = database->Save(writer.get());
  if (status.ok()) status = writer->Finish();
  if (status.ok()) status = raft::Log::Create(directory, identity, {}, &log);
  if (status.ok()) status = raft::StateFile::Create(directory, identity, &state);
  return status;
}

// What the user has to know about the new cluster.
void Warn(const Options& options, const Source& source, const redis::Database& database,
          raft::Logger* logger) {
  for (const std::string& warning : source.Warnings()) logger->Log(LogLevel::kWarning, warning);
  if (options.max_memory != 0 && database.used_bytes() > options.max_memory) {
    logger->Log(
        LogLevel::kWarning, "the data takes ", database.used_bytes(),
        " bytes, more than --max-memory, so writes get OOM; raise the limit, or delete keys");
  }
  if (options.peers.size() > 1) {
    logger->Log(LogLevel::kWarning,
                "if this source has started a cluster before, nodes that are left from it can "
                "corrupt this one; in that case, restore with another --cluster");
  }
}

Status Restore(raft::Env* env, raft::RandomSource* random, raft::Logger* logger, Options* options) {
  std::unique_ptr<Source> source;
  std::unique_ptr<raft::DataDirectory> directory;
  Status status = CheckIsFree(env, options->data);
  if (status.ok()) status = Source::Open(env, options->restore, &source);
  if (status.ok()) status = raft::DataDirectory::Open(env, options->data, &directory);
  // Another process may have used the directory before this one locked it.
  if (status.ok()) status = CheckIsFree(env, options->data);
  if (!status.ok()) return status;

  const uint32_t fingerprint = Fingerprint(*source, *options);
  // A sole member need not agree with others, so it can also differ from an earlier restore.
  const uint64_t suffix = options->peers.size() == 1 ? random->Below(UINT32_MAX) : fingerprint;
  const Marker marker = {suffix, fingerprint, raft::Crc32c(options->restore)};
  options->cluster = RestoredName(options->cluster, marker);
  status = raft::WriteFileAtomically(
      env, options->data, std::string(kUnfinishedMarker),
      raft::EncodeCheckedBlock(kMarkerMagic, {suffix, fingerprint, marker.path_checksum}), nullptr);
  redis::Database database(0);
  if (status.ok()) status = WriteNodeFiles(*options, source.get(), directory.get(), &database);
  if (!status.ok()) return status;
  // Before the last step, so that no crash can finish a restore without the warnings.
  Warn(*options, *source, database, logger);
  status = env->Rename(directory->Path(kUnfinishedMarker), directory->Path(kFinishedMarker));
  if (status.ok()) status = env->SyncDirectory(options->data);
  if (!status.ok()) return status;
  const size_t keys = database.size();
  logger->Log(LogLevel::kInfo, "restored ", keys, keys == 1 ? " key" : " keys", " from ",
              options->restore, " into a new cluster; a node that joins it needs --cluster ",
              options->cluster);
  return status;
}

// A supervisor repeats the command line that has restored the directory, and the source may be gone
// by then. Any other --restore asks for something that is not going to happen.
Status CheckIsRepeated(raft::Env* env, raft::Logger* logger, const Options& options,
                       const Marker& marker) {
  std::unique_ptr<Source> source;
  const bool is_same = Source::Open(env, options.restore, &source).ok()
                           ? Fingerprint(*source, options) == marker.fingerprint
                           : raft::Crc32c(options.restore) == marker.path_checksum;
  if (!is_same) {
    return Refuse(Cat(options.data,
                      " was restored from another source or with other --peers, and --restore "
                      "never overwrites data; give --data a new directory, or leave out --restore "
                      "to run the node that is there"));
  }
  logger->Log(LogLevel::kWarning, "nothing is restored, because ", options.data,
              " was restored earlier and keeps the writes since then; to restore ", options.restore,
              " again, give all nodes new directories and another --cluster");
  return Status::Ok();
}

// A first attempt to join without the full name has created files for another cluster. They hold
// nothing yet, and would keep the node from starting.
Status ForgetFailedJoin(raft::Env* env, const Options& options) {
  const auto is_failed_join = [&] {
    raft::StoredState state;
    return raft::ReadStateFile(env, options.data, &state, nullptr).ok() &&
           state.identity == raft::Identity{ClusterNumber(BaseName(options.cluster)), options.id} &&
           state.hard_state == raft::HardState() && HasUnusedLog(env, options.data);
  };
  if (!is_failed_join()) return Status::Ok();
  std::unique_ptr<raft::DataDirectory> directory;
  Status status = raft::DataDirectory::Open(env, options.data, &directory);
  if (!status.ok() || !is_failed_join()) return status;
  // A new log without a state file counts as no node.
  status = env->Remove(directory->Path("state"));
  return status.ok() ? env->SyncDirectory(options.data) : status;
}

}  // namespace

Status PrepareNode(raft::Env* env, raft::RandomSource* random, raft::Logger* logger,
                   Options* options) {
  std::vector<std::string> names;
  if (Status status = ListIfExists(env, options->data, &names); !status.ok()) return status;
  if (Has(names, kFinishedMarker)) {
    Marker marker;
    Status status = ReadMarker(env, options->data, &marker);
    if (status.ok() && !options->restore.empty()) {
      status = CheckIsRepeated(env, logger, *options, marker);
    }
    if (!status.ok()) return status;
    options->cluster = RestoredName(options->cluster, marker);
  } else if (!options->restore.empty()) {
    return Restore(env, random, logger, options);
  } else if (Has(names, kUnfinishedMarker)) {
    return Refuse(Cat("a restore into ", options->data,
                      " has not finished; start the node with --restore again"));
  }
  if (BaseName(options->cluster) == options->cluster) return Status::Ok();
  std::vector<raft::Index> snapshots;
  Status listed = raft::ListSnapshots(env, options->data, &snapshots);
  if (!listed.ok() && listed.code() != StatusCode::kNotFound) return listed;
  if (!snapshots.empty()) return Status::Ok();
  if (options->peers.empty()) return ForgetFailedJoin(env, *options);
  // Empty nodes could elect a leader and overrule the restored ones.
  return Refuse(Cat(options->data, " has none of the data of the restored cluster ",
                    options->cluster,
                    "; start the node in a new directory, with --restore if the "
                    "cluster is new, or else with --join and a new id"));
}

}  // namespace raftd::backup
