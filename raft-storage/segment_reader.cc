#include "raft-storage/segment_reader.h"

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <memory>

#include "raft-core/text.h"

namespace raft {
namespace {

// What is read at once. Larger entries are read in one piece.
constexpr size_t kPieceSize = 256 << 10;
// Between two places that are remembered: what is read in vain at most.
constexpr uint64_t kPlaceDistance = 64 << 10;

}  // namespace

Status SegmentReader::Damaged(const Place& place) const {
  return Status(StatusCode::kCorruption, Cat(path_, " is damaged at byte ", place.point.offset,
                                             ": entry ", place.index, " cannot be read again"));
}

Status SegmentReader::Begin(const File& file) {
  std::string header;
  const Status status = file.Read(0, kSegmentHeaderSize, &header);
  if (!status.ok()) return status;
  if (header.size() < kSegmentHeaderSize) return Damaged({first_, {}});
  seed_ = SegmentSeed(header);
  places_.push_back({first_, {kSegmentHeaderSize, seed_}});
  return status;
}

Status SegmentReader::Read(Env* env, Index from, Index to, EntryBatch* batch) {
  std::unique_ptr<File> file;
  Status status = env->Open(path_, OpenMode::kRead, &file);
  if (status.ok() && places_.empty()) status = Begin(*file);
  if (!status.ok()) return status;
  Place place = *std::prev(
      std::upper_bound(places_.begin(), places_.end(), from,
                       [](Index index, const Place& each) { return index < each.index; }));
  std::string bytes;
  for (size_t size = kPieceSize; place.index < to;) {
    const SegmentPoint start = place.point;
    status = file->Read(start.offset, size, &bytes);
    if (status.ok()) status = Decode(bytes, from, to, &place, batch);
    if (!status.ok()) return status;
    if (batch->complete()) break;
    if (place.point != start) {
      size = kPieceSize;
    } else if (bytes.size() == size) {
      size *= 2;
    } else {
      return Damaged(place);
    }
  }
  return status;
}

Status SegmentReader::Decode(std::string_view bytes, Index from, Index to, Place* place,
                             EntryBatch* batch) {
  const uint64_t start = place->point.offset;
  while (place->index < to) {
    Record record;
    SegmentPoint next = place->point;
    const std::string_view rest = bytes.substr(static_cast<size_t>(next.offset - start));
    if (!DecodeRecord(rest, seed_, &next, &record)) break;
    if (record.type.has_value()) {
      if (record.index != place->index) return Damaged(*place);
      if (record.index >= from) {
        if (!batch->Takes(record.body.size())) break;
        batch->Add({record.term, record.index, *record.type, Bytes(record.body)});
      }
      place->index = place->index.Next();
    }
    place->point = next;
    if (next.offset >= places_.back().point.offset + kPlaceDistance) places_.push_back(*place);
  }
  return Status::Ok();
}

}  // namespace raft
