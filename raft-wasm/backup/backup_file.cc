#include "raft-wasm/backup/backup_file.h"

#include <array>
#include <ctime>
#include <utility>

#include "raft-core/encoding.h"
#include "raft-core/text.h"
#include "raft-storage/checked_block.h"
#include "raft-storage/crc32c.h"

namespace raftd::backup {
namespace {

using raft::Cat;
using raft::Status;
using raft::StatusCode;

constexpr std::string_view kMagic = "RAFTBK1\n";
constexpr size_t kHeaderNumbers = 3;
constexpr size_t kHeaderSize = raft::CheckedBlockSize(kHeaderNumbers);
constexpr size_t kChunkHeaderSize = 8;
constexpr size_t kMaxChunkSize = 64 << 10;

uint32_t ChunkChecksum(std::string_view size, std::string_view data, uint32_t chain) {
  return raft::Crc32c(data, raft::Crc32c(size, chain));
}

}  // namespace

std::string TimeText(uint64_t time_ms) {
  const auto seconds = static_cast<std::time_t>(time_ms / 1000);
  std::tm fields = {};
  gmtime_r(&seconds, &fields);
  std::array<char, 64> text = {};
  return {text.data(), std::strftime(text.data(), text.size(), "%Y-%m-%d %H:%M:%S UTC", &fields)};
}

void Encoder::Begin(const Header& header, std::string* out) {
  const std::string block = raft::EncodeCheckedBlock(
      kMagic, {header.position.term.value(), header.position.index.value(), header.time_ms});
  chain_ = raft::BlockChecksum(block, kHeaderNumbers);
  out->append(block);
}

void Encoder::Add(std::string_view state, std::string* out) {
  for (size_t start = 0; start < state.size(); start += kMaxChunkSize) {
    AddChunk(state.substr(start, kMaxChunkSize), out);
  }
}

void Encoder::AddChunk(std::string_view data, std::string* out) {
  std::string size;
  raft::AppendUnsigned(data.size(), 4, &size);
  chain_ = ChunkChecksum(size, data, chain_);
  out->append(size);
  raft::AppendUnsigned(chain_, 4, out);
  out->append(data);
}

Status Reader::Open(raft::Env* env, const std::string& path, std::unique_ptr<Reader>* reader) {
  std::unique_ptr<Reader> opened(new Reader(path));
  Status status = env->Open(path, raft::OpenMode::kRead, &opened->file_);
  if (status.ok()) status = opened->ReadHeader();
  std::string chunk;
  do {
    if (status.ok()) status = opened->Read(&chunk);
  } while (status.ok() && !chunk.empty());
  opened->checksum_ = opened->chain_;
  if (status.ok()) status = opened->ReadHeader();
  if (status.ok()) *reader = std::move(opened);
  return status;
}

Status Reader::ReadHeader() {
  std::string block;
  Status status = file_->Read(0, kHeaderSize, &block);
  if (!status.ok()) return status;
  std::array<uint64_t, kHeaderNumbers> numbers = {};
  if (!raft::DecodeCheckedBlock(block, kMagic, numbers)) {
    if (!raft::CheckVersion(path_, block, kMagic, kHeaderNumbers).ok()) {
      return Status(StatusCode::kInvalidConfig,
                    Cat(path_, " is a backup of a newer version of raftd; upgrade this program"));
    }
    // The magic without its version, or as much of it as the file has.
    if (kMagic.starts_with(block.substr(0, kMagic.size() - 2))) {
      return Damaged(block.size() < kHeaderSize ? "it is truncated" : "its header is corrupt");
    }
    return Status(StatusCode::kInvalidConfig,
                  Cat(path_,
                      " is damaged or not a backup; use a file from `raftd backup`, or "
                      "the whole directory of a node"));
  }
  const auto [term, index, time_ms] = numbers;
  if (index == 0 || index >= raft::kImpossible || term >= raft::kImpossible) {
    return Damaged("its header is corrupt");
  }
  header_ = {{raft::Term(term), raft::Index(index)}, time_ms};
  offset_ = kHeaderSize;
  chain_ = raft::BlockChecksum(block, kHeaderNumbers);
  return status;
}

Status Reader::Read(std::string* chunk) {
  std::string head;
  // One more byte shows whether anything follows the last chunk.
  Status status = file_->Read(offset_, kChunkHeaderSize + 1, &head);
  if (!status.ok()) return status;
  if (head.size() < kChunkHeaderSize) return Damaged("it is truncated");
  const std::string_view size_field = std::string_view(head).substr(0, 4);
  const auto size = static_cast<size_t>(raft::ReadUnsigned(size_field));
  const auto corrupt = [this] {
    return Damaged(Cat("the chunk at byte ", offset_, " is corrupt"));
  };
  if (size > kMaxChunkSize) return corrupt();
  status = file_->Read(offset_ + kChunkHeaderSize, size, chunk);
  if (!status.ok()) return status;
  if (chunk->size() < size) return Damaged("it is truncated");
  const uint32_t checksum = ChunkChecksum(size_field, *chunk, chain_);
  if (checksum != raft::ReadUnsigned(std::string_view(head).substr(4, 4))) return corrupt();
  if (size == 0) {
    return head.size() > kChunkHeaderSize ? Damaged("other bytes follow its end") : status;
  }
  chain_ = checksum;
  offset_ += kChunkHeaderSize + size;
  return status;
}

Status Reader::Damaged(std::string_view how) const {
  return Status(StatusCode::kCorruption, Cat(path_, " is damaged: ", how, "; use another backup"));
}

}  // namespace raftd::backup
