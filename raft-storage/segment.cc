#include "raft-storage/segment.h"

#include <algorithm>
#include <array>
#include <limits>
#include <optional>

#include "raft-core/check.h"
#include "raft-core/encoding.h"
#include "raft-storage/checked_block.h"
#include "raft-storage/crc32c.h"

namespace raft {
namespace {

constexpr std::string_view kSegmentMagic = "RAFTLG1\n";
constexpr size_t kRecordHeaderSize = 48;
constexpr size_t kAlignment = 8;
// The type of an entry's record is its EntryType and this. Zeros are no record.
constexpr uint8_t kFirstEntryType = 1;
constexpr uint8_t kLastEntryType = kFirstEntryType + static_cast<uint8_t>(EntryType::kJointChange);
constexpr uint8_t kMarkType = 16;
constexpr size_t kMarkSize = 16;

struct RecordHeader {
  uint32_t checksum;
  uint32_t body_checksum;
  uint32_t previous;
  uint32_t size;
  Term term;
  Index index;
  uint64_t durable;
  uint8_t type;

  bool IsEntry() const { return type >= kFirstEntryType && type <= kLastEntryType; }
};

// Of 64 bits, since the size that a record claims may be close to what 32 bits hold.
uint64_t PaddedSize(uint64_t size) { return (size + kAlignment - 1) / kAlignment * kAlignment; }

size_t EncodedRecordsSize(const std::vector<Entry>& entries) {
  size_t size = 0;
  for (const Entry& entry : entries) size += kRecordHeaderSize + PaddedSize(entry.data.size());
  return size;
}

std::optional<RecordHeader> DecodeRecordHeader(std::string_view bytes, uint32_t seed) {
  if (bytes.size() < kRecordHeaderSize) return std::nullopt;
  const auto number = [&](size_t offset, size_t size) {
    return ReadUnsigned(bytes.substr(offset, size));
  };
  const auto half = [&](size_t offset) { return static_cast<uint32_t>(number(offset, 4)); };
  if (half(0) != Crc32c(bytes.substr(4, kRecordHeaderSize - 4), seed)) return std::nullopt;
  return RecordHeader{half(0),
                      half(4),
                      half(8),
                      half(12),
                      Term(number(16, 8)),
                      Index(number(24, 8)),
                      number(32, 8),
                      static_cast<uint8_t>(number(40, 1))};
}

// Adds what the record at segment->end says, and moves that behind it. Returns false at the end and
// at damage.
bool TakeRecord(std::string_view content, uint32_t seed, Segment* segment) {
  SegmentPoint end = segment->end;
  Record record;
  if (!DecodeRecord(content.substr(static_cast<size_t>(end.offset)), seed, &end, &record))
    return false;
  if (record.type.has_value()) {
    if (record.index != segment->terms.last().index.Next()) return false;
    segment->entries.push_back({record.term, record.index, *record.type, Bytes(record.body)});
    segment->terms.Append(record.term);
  } else {
    segment->mark = {Index(ReadUnsigned(record.body.substr(0, 8))),
                     ReadUnsigned(record.body.substr(8))};
  }
  segment->end = end;
  segment->durable = std::max(segment->durable, record.durable);
  return true;
}

}  // namespace

uint32_t SegmentSeed(std::string_view segment) {
  return BlockChecksum(segment, kSegmentHeaderNumbers);
}

std::string EncodeSegment(const SegmentHeader& header, const Mark& mark,
                          const std::vector<Entry>& entries, SegmentPoint* end) {
  // The segment gets its name only when all of this is durable, so the header can vouch for it.
  const uint64_t size =
      kSegmentHeaderSize + kRecordHeaderSize + kMarkSize + EncodedRecordsSize(entries);
  std::string bytes = EncodeCheckedBlock(
      kSegmentMagic, {header.identity.cluster, header.identity.node.value(), header.sequence,
                      header.previous.term.value(), header.previous.index.value(),
                      header.previous_end.offset, header.previous_end.chain, size});
  const uint32_t seed = SegmentSeed(bytes);
  *end = {bytes.size(), seed};
  RecordEncoder records(seed, kSegmentHeaderSize, end, &bytes);
  records.Add(mark, header.previous.index);
  records.Add(entries);
  RAFT_CHECK(bytes.size() == size, bytes.size(), " bytes instead of ", size);
  return bytes;
}

void RecordEncoder::Add(const std::vector<Entry>& entries) {
  bytes_->reserve(bytes_->size() + EncodedRecordsSize(entries));
  for (const Entry& entry : entries) {
    AddRecord(static_cast<uint8_t>(kFirstEntryType + static_cast<uint8_t>(entry.type)), entry.term,
              entry.index, entry.data.view());
  }
}

void RecordEncoder::Add(const Mark& mark, Index last) {
  std::string body;
  AppendUnsigned(mark.commit.value(), 8, &body);
  AppendUnsigned(mark.state_version, 8, &body);
  AddRecord(kMarkType, Term(), last, body);
}

void RecordEncoder::AddRecord(uint8_t type, Term term, Index index, std::string_view body) {
  RAFT_CHECK(body.size() <= std::numeric_limits<uint32_t>::max(), body.size(), " bytes");
  const std::string padding(static_cast<size_t>(PaddedSize(body.size()) - body.size()), '\0');
  const size_t start = bytes_->size();
  // The checksum of what follows takes the place of this one.
  AppendUnsigned(0, 4, bytes_);
  AppendUnsigned(Crc32c(padding, Crc32c(body)), 4, bytes_);
  AppendUnsigned(end_->chain, 4, bytes_);
  AppendUnsigned(body.size(), 4, bytes_);
  AppendUnsigned(term.value(), 8, bytes_);
  AppendUnsigned(index.value(), 8, bytes_);
  AppendUnsigned(durable_, 8, bytes_);
  AppendUnsigned(type, 8, bytes_);
  const uint32_t checksum = Crc32c(std::string_view(*bytes_).substr(start + 4), seed_);
  std::string encoded;
  AppendUnsigned(checksum, 4, &encoded);
  bytes_->replace(start, 4, encoded);
  bytes_->append(body).append(padding);
  *end_ = {end_->offset + kRecordHeaderSize + body.size() + padding.size(), checksum};
}

Status CheckSegmentVersion(std::string_view path, std::string_view content) {
  return CheckVersion(path, content, kSegmentMagic, kSegmentHeaderNumbers);
}

bool DecodeRecord(std::string_view content, uint32_t seed, SegmentPoint* place, Record* record) {
  const std::optional<RecordHeader> header = DecodeRecordHeader(content, seed);
  if (!header.has_value() || header->previous != place->chain) return false;
  content.remove_prefix(kRecordHeaderSize);
  const uint64_t padded_size = PaddedSize(header->size);
  if (content.size() < padded_size) return false;
  content = content.substr(0, static_cast<size_t>(padded_size));
  if (Crc32c(content) != header->body_checksum) return false;
  *record = {std::nullopt, header->term, header->index, content.substr(0, header->size),
             header->durable};
  if (header->IsEntry()) {
    record->type = static_cast<EntryType>(header->type - kFirstEntryType);
  } else if (header->type != kMarkType || header->size != kMarkSize) {
    return false;
  }
  *place = {place->offset + kRecordHeaderSize + padded_size, header->checksum};
  return true;
}

bool DecodeSegment(std::string_view content, Segment* segment) {
  *segment = {};
  std::array<uint64_t, kSegmentHeaderNumbers> numbers;
  if (!DecodeCheckedBlock(content, kSegmentMagic, numbers)) return false;
  const auto [cluster, node, sequence, term, index, previous_offset, previous_chain, size] =
      numbers;
  segment->header = {{cluster, NodeId(node)},
                     sequence,
                     {Term(term), Index(index)},
                     {previous_offset, static_cast<uint32_t>(previous_chain)}};
  segment->terms = LogTerms(segment->header.previous);
  const uint32_t seed = SegmentSeed(content);
  segment->end = {kSegmentHeaderSize, seed};
  segment->durable = size;
  while (TakeRecord(content, seed, segment)) {
  }
  segment->last_mentioned = segment->terms.last().index;
  for (auto offset = static_cast<size_t>(segment->end.offset); offset < content.size();
       offset += kAlignment) {
    const std::optional<RecordHeader> record = DecodeRecordHeader(content.substr(offset), seed);
    if (!record.has_value()) continue;
    segment->durable = std::max(segment->durable, record->durable);
    segment->last_mentioned = std::max(segment->last_mentioned, record->index);
  }
  return true;
}

}  // namespace raft
