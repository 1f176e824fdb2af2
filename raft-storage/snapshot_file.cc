#include "raft-storage/snapshot_file.h"

#include <array>
#include <utility>

#include "raft-core/check.h"
#include "raft-core/encoding.h"
#include "raft-core/text.h"
#include "raft-storage/checked_block.h"
#include "raft-storage/crc32c.h"
#include "raft-storage/numbered_file.h"

namespace raft {
namespace {

constexpr std::string_view kSnapshotPrefix = "snapshot-";
constexpr std::string_view kSnapshotMagic = "RAFTSN1\n";
constexpr size_t kHeaderNumbers = 4;
constexpr size_t kHeaderSize = CheckedBlockSize(kHeaderNumbers);
constexpr size_t kChunkHeaderSize = 8;
constexpr size_t kMaxChunkSize = 64 << 10;
// So much is written before the system is to bring it to the disk. All of a large state at the end
// would hold up whatever else is to become durable.
constexpr uint64_t kSyncedBytes = 1 << 20;

std::string SnapshotName(Index index) { return NumberedName(kSnapshotPrefix, index.value()); }

// The checksum of a chunk covers its size and everything before it.
uint32_t ChunkChecksum(std::string_view size, std::string_view data, uint32_t chain) {
  return Crc32c(data, Crc32c(size, chain));
}

}  // namespace

Status ListSnapshots(Env* env, const std::string& directory, std::vector<Index>* snapshots) {
  snapshots->clear();
  std::vector<std::string> names;
  const Status status = env->List(directory, &names);
  for (size_t i = names.size(); i-- > 0;) {
    const Index index(NumberOf(kSnapshotPrefix, names[i]).value_or(0));
    if (index > Index()) snapshots->push_back(index);
  }
  return status;
}

Status CheckSnapshot(Env* env, const std::string& directory, Index index,
                     std::unique_ptr<SnapshotReader>* reader) {
  std::unique_ptr<SnapshotReader> opened;
  Status status = SnapshotReader::Open(env, directory, index, &opened);
  std::string chunk;
  do {
    if (status.ok()) status = opened->Read(&chunk);
  } while (status.ok() && !chunk.empty());
  if (status.ok()) *reader = std::move(opened);
  return status;
}

Status FindSnapshot(Env* env, const std::string& directory, std::unique_ptr<SnapshotReader>* latest,
                    std::vector<Index>* damaged) {
  std::vector<Index> snapshots;
  Status status = ListSnapshots(env, directory, &snapshots);
  if (!status.ok()) return status;
  for (const Index index : snapshots) {
    status = CheckSnapshot(env, directory, index, latest);
    if (status.ok() || status.code() == StatusCode::kInvalidConfig) return status;
    damaged->push_back(index);
  }
  return Status::Ok();
}

Status RemoveSnapshot(DataDirectory* directory, Index index) {
  const std::string path = directory->Path(SnapshotName(index));
  return directory->Checked(directory->env()->Remove(path));
}

SnapshotWriter::SnapshotWriter(DataDirectory* directory, const SnapshotInfo& info)
    : directory_(directory), info_(info), name_(SnapshotName(info.position.index)) {}

Status SnapshotWriter::Create(DataDirectory* directory, const Identity& identity,
                              const SnapshotInfo& info, std::unique_ptr<SnapshotWriter>* writer) {
  if (!directory->failure().ok()) return directory->failure();
  std::unique_ptr<SnapshotWriter> created(new SnapshotWriter(directory, info));
  const std::string header =
      EncodeCheckedBlock(kSnapshotMagic, {identity.cluster, identity.node.value(),
                                          info.position.term.value(), info.position.index.value()});
  Status status = directory->Checked(directory->env()->Open(
      directory->Path(Cat(created->name_, kTemporarySuffix)), OpenMode::kCreate, &created->file_));
  if (status.ok()) status = directory->Checked(created->file_->Write(0, header));
  created->size_ = header.size();
  created->chain_ = BlockChecksum(header, kHeaderNumbers);
  if (status.ok()) status = created->WriteChunk(EncodeConfState(info.membership));
  if (status.ok()) *writer = std::move(created);
  return status;
}

SnapshotWriter::~SnapshotWriter() {
  if (file_ == nullptr || !directory_->failure().ok()) return;
  // What cannot be removed now is removed at the next start.
  static_cast<void>(directory_->env()->Remove(directory_->Path(Cat(name_, kTemporarySuffix))));
}

Status SnapshotWriter::Append(std::string_view state) {
  Status status;
  while (status.ok() && buffer_.size() + state.size() >= kMaxChunkSize) {
    const std::string_view part = state.substr(0, kMaxChunkSize - buffer_.size());
    state.remove_prefix(part.size());
    status = WriteChunk(buffer_.append(part));
    buffer_.clear();
  }
  buffer_.append(state);
  return status;
}

Status SnapshotWriter::Finish() {
  Status status = buffer_.empty() ? Status::Ok() : WriteChunk(buffer_);
  if (status.ok()) status = WriteChunk({});
  if (status.ok()) {
    status =
        directory_->Checked(PublishFile(directory_->env(), directory_->path(), name_, file_.get()));
  }
  if (status.ok()) file_ = nullptr;
  return status;
}

Status SnapshotWriter::WriteChunk(std::string_view data) {
  RAFT_CHECK(data.size() <= kMaxChunkSize, data.size(), " bytes");
  if (!directory_->failure().ok()) return directory_->failure();
  std::string chunk;
  AppendUnsigned(data.size(), 4, &chunk);
  chain_ = ChunkChecksum(chunk, data, chain_);
  AppendUnsigned(chain_, 4, &chunk);
  chunk.append(data);
  const Status status = directory_->Checked(file_->Write(size_, chunk));
  const bool is_much = size_ / kSyncedBytes != (size_ + chunk.size()) / kSyncedBytes;
  size_ += chunk.size();
  if (is_much) file_->StartSync();
  return status;
}

Status SnapshotReader::Open(Env* env, const std::string& directory, Index index,
                            std::unique_ptr<SnapshotReader>* reader) {
  const std::string path = Cat(directory, "/", SnapshotName(index));
  std::unique_ptr<File> file;
  std::string header;
  Status status = env->Open(path, OpenMode::kRead, &file);
  if (status.ok()) status = file->Read(0, kHeaderSize, &header);
  if (!status.ok()) return status;
  std::unique_ptr<SnapshotReader> opened(new SnapshotReader(std::move(file), path));
  std::array<uint64_t, kHeaderNumbers> numbers;
  if (!DecodeCheckedBlock(header, kSnapshotMagic, numbers)) {
    status = CheckVersion(path, header, kSnapshotMagic, kHeaderNumbers);
    return status.ok() ? opened->Damaged() : status;
  }
  const auto [cluster, node, term, stored_index] = numbers;
  opened->identity_ = {cluster, NodeId(node)};
  opened->info_.position = {Term(term), Index(stored_index)};
  opened->offset_ = header.size();
  opened->chain_ = BlockChecksum(header, kHeaderNumbers);
  std::string membership;
  status = opened->Read(&membership);
  if (!status.ok()) return status;
  if (Index(stored_index) != index || !DecodeConfState(membership, &opened->info_.membership) ||
      !FromConfState(opened->info_.membership).status.ok()) {
    return opened->Damaged();
  }
  *reader = std::move(opened);
  return status;
}

uint64_t SnapshotReader::Size() const {
  uint64_t size = 0;
  std::string last;
  for (uint64_t step = uint64_t{1} << 40; step > 0; step /= 2) {
    if (file_->Read(size + step - 1, 1, &last).ok() && !last.empty()) size += step;
  }
  return size;
}

Status SnapshotReader::Read(std::string* chunk) {
  std::string header;
  Status status = file_->Read(offset_, kChunkHeaderSize, &header);
  if (!status.ok()) return status;
  if (header.size() < kChunkHeaderSize) return Damaged();
  const std::string_view size = std::string_view(header).substr(0, 4);
  if (ReadUnsigned(size) > kMaxChunkSize) return Damaged();
  status = file_->Read(offset_ + kChunkHeaderSize, static_cast<size_t>(ReadUnsigned(size)), chunk);
  if (!status.ok()) return status;
  const uint32_t checksum = ChunkChecksum(size, *chunk, chain_);
  if (checksum != ReadUnsigned(std::string_view(header).substr(4))) return Damaged();
  // The end stays where it is, so that it can be read again.
  if (chunk->empty()) return status;
  chain_ = checksum;
  offset_ += kChunkHeaderSize + chunk->size();
  return status;
}

Status SnapshotReader::Damaged() const {
  return Status(StatusCode::kCorruption, Cat(path_, " is damaged at byte ", offset_));
}

Status ReadWholeState(SnapshotReader* reader, std::string* state) {
  state->clear();
  std::string chunk;
  do {
    const Status status = reader->Read(&chunk);
    if (!status.ok()) return status;
    state->append(chunk);
  } while (!chunk.empty());
  return Status::Ok();
}

}  // namespace raft
