#include "raft-storage/log.h"

#include <algorithm>
#include <cstddef>
#include <optional>
#include <string_view>
#include <utility>

#include "raft-core/check.h"
#include "raft-core/text.h"
#include "raft-storage/numbered_file.h"

namespace raft {
namespace {

constexpr std::string_view kSegmentPrefix = "log-";

// It is worth preparing a segment for at least so many batches.
constexpr uint64_t kPreparedBatches = 64;

std::string SegmentName(uint64_t sequence) { return NumberedName(kSegmentPrefix, sequence); }

// Returns 0 for the names of other files.
uint64_t SegmentSequence(std::string_view name) {
  return NumberOf(kSegmentPrefix, name).value_or(0);
}

// The smaller of the two, which fits a size_t of 32 bits too.
size_t AtMost(size_t limit, uint64_t value) {
  return static_cast<size_t>(std::min<uint64_t>(limit, value));
}

// Applies what the next segment says to the log so far.
void Join(const Segment& segment, LogContent* log) {
  const LogPosition& previous = segment.header.previous;
  LogTerms& terms = log->terms;
  if (!log->segments.empty() && terms.Contains(previous)) {
    const uint64_t replaced = terms.last().index - previous.index;
    log->entries.resize(log->entries.size() - AtMost(log->entries.size(), replaced));
    terms.Truncate(previous.index);
  } else {
    terms = LogTerms(previous);
    log->entries.clear();
  }
  for (Index index = previous.index; index < segment.terms.last().index;) {
    index = index.Next();
    terms.Append(*segment.terms.TermOf(index));
  }
  log->entries.insert(log->entries.end(), segment.entries.begin(), segment.entries.end());
  log->segments.push_back(segment.header);
  log->mark = segment.mark;
}

}  // namespace

bool LogContent::IsNew() const {
  return segments.size() == 1 && segments.front().sequence == 1 && leftovers.empty() &&
         LastIndex() == Index() && mark == Mark() && torn_bytes == 0;
}

Status ReadLog(Env* env, const std::string& directory, LogContent* content, uint64_t max_bytes) {
  *content = {};
  std::vector<std::string> names;
  Status status = env->List(directory, &names);
  if (!status.ok()) return status;
  std::erase_if(names, [](const std::string& name) { return SegmentSequence(name) == 0; });
  if (names.empty()) return Status(StatusCode::kNotFound, Cat(directory, " holds no log"));
  auto first = names.end() - 1;
  while (first != names.begin() && SegmentSequence(*(first - 1)) + 1 == SegmentSequence(*first)) {
    --first;
  }
  content->leftovers.assign(names.begin(), first);
  names.erase(names.begin(), first);

  // From the last to the first, since each says where the one before it ends.
  std::vector<Segment> segments(names.size());
  std::optional<SegmentPoint> counted_end;
  std::string damaged_path;
  size_t damaged = names.size();
  uint64_t bytes_read = 0;
  for (size_t i = names.size(); i-- > 0;) {
    Segment& segment = segments[i];
    const std::string path = Cat(directory, "/", names[i]);
    std::string bytes;
    status = ReadFile(env, path, &bytes);
    if (status.ok()) status = CheckSegmentVersion(path, bytes);
    if (!status.ok()) return status;
    if (counted_end.has_value()) bytes.resize(AtMost(bytes.size(), counted_end->offset));
    const bool readable =
        DecodeSegment(bytes, &segment) && segment.header.sequence == SegmentSequence(names[i]);
    if (!readable || segment.IsCorrupt() || segment.end != counted_end.value_or(segment.end)) {
      damaged = i;
      damaged_path = path;
    } else if (i + 1 == names.size()) {
      // A segment may have been prepared for records that never came.
      const size_t written = bytes.find_last_not_of('\0') + 1;
      content->torn_bytes = std::max<uint64_t>(written, segment.end.offset) - segment.end.offset;
    }
    content->last_mentioned = std::max(content->last_mentioned, segment.last_mentioned);
    // Assigning an empty list would keep the memory.
    if (bytes_read >= max_bytes && i + 1 < names.size()) std::vector<Entry>().swap(segment.entries);
    bytes_read += bytes.size();
    counted_end = readable ? std::optional(segment.header.previous_end) : std::nullopt;
  }
  for (size_t i = 0; i < std::min(damaged + 1, segments.size()); ++i) {
    if (segments[i].end.offset > 0) Join(segments[i], content);
  }
  if (damaged == names.size()) return status;
  return Status(
      StatusCode::kCorruption,
      Cat(damaged_path, " is damaged at byte ", segments[damaged].end.offset,
          ", which had been durable: the log is intact up to entry ", content->LastIndex(),
          " and once reached entry ", content->last_mentioned, " at least. ", kReplaceNode));
}

Status Log::Create(DataDirectory* directory, const Identity& identity, const LogOptions& options,
                   std::unique_ptr<Log>* log) {
  std::unique_ptr<Log> created(new Log(directory, options));
  const Status status = created->WriteSegment({identity, 1, {}, {}}, {});
  if (status.ok()) *log = std::move(created);
  return status;
}

Status Log::Open(DataDirectory* directory, const LogContent& content, const LogOptions& options,
                 std::unique_ptr<Log>* log) {
  std::unique_ptr<Log> opened(new Log(directory, options));
  opened->segments_ = content.segments;
  opened->segments_.pop_back();
  opened->mark_ = content.mark;
  // The last segment may hold what was written but never durable. Syncing would not do, since the
  // system may have given up on writing it.
  const SegmentHeader& last = content.segments.back();
  const auto count = static_cast<std::ptrdiff_t>(content.LastIndex() - last.previous.index);
  Status status = opened->WriteSegment(
      last, std::vector<Entry>(content.entries.end() - count, content.entries.end()));
  if (status.code() == StatusCode::kNoSpace) status = opened->RewriteSegment(content);
  for (const std::string& name : content.leftovers) {
    if (status.ok()) status = directory->Checked(directory->env()->Remove(directory->Path(name)));
  }
  if (status.ok()) *log = std::move(opened);
  return status;
}

Status Log::Append(const LogPosition& previous, const std::vector<Entry>& entries) {
  RAFT_CHECK(entries.empty() || entries.front().index == previous.index.Next(), "entry ",
             entries.front().index, " behind ", previous.index);
  if (!directory_->failure().ok()) return directory_->failure();
  if (previous == last_ && entries.empty()) return Status::Ok();
  if (previous != last_ || abandoned_ || written_.offset >= options_.segment_size) {
    const SegmentHeader& tail = segments_.back();
    return WriteSegment({tail.identity, tail.sequence + 1, previous, durable_}, entries);
  }
  SegmentPoint end = written_;
  records_.clear();
  RecordEncoder(seed_, durable_.offset, &end, &records_).Add(entries);
  Status status = file_->Write(written_.offset, records_);
  if (status.ok()) Prepare(end.offset, records_.size());
  if (status.ok()) status = file_->Sync();
  if (!status.ok()) return Checked(status);
  written_ = durable_ = end;
  last_ = {entries.back().term, entries.back().index};
  return status;
}

Status Log::Note(const Mark& mark) {
  if (!directory_->failure().ok()) return directory_->failure();
  if (mark == mark_ && noted_ == last_.index) return Status::Ok();
  if (abandoned_) {
    // The next segment begins with it.
    mark_ = mark;
    return Status::Ok();
  }
  SegmentPoint end = written_;
  std::string bytes;
  RecordEncoder(seed_, durable_.offset, &end, &bytes).Add(mark, last_.index);
  const Status status = file_->Write(written_.offset, bytes);
  if (!status.ok()) return Checked(status);
  written_ = end;
  mark_ = mark;
  noted_ = last_.index;
  return status;
}

Status Log::Sync() {
  if (!directory_->failure().ok()) return directory_->failure();
  // After a failed sync, another one can succeed without writing anything.
  if (abandoned_ || written_.offset == durable_.offset) return Status::Ok();
  const Status status = file_->Sync();
  if (!status.ok()) return Checked(status);
  durable_ = written_;
  return status;
}

Status Log::Read(Index from, Index to, EntryBatch* batch) {
  while (from < to && !batch->complete()) {
    // What a later segment follows ends those before it.
    size_t holder = segments_.size() - 1;
    Index end = to;
    for (; segments_[holder].previous.index >= from; --holder) {
      RAFT_CHECK(holder > 0, "entry ", from, " in a log without it");
      end = std::min(end, segments_[holder].previous.index.Next());
    }
    const SegmentHeader& segment = segments_[holder];
    const auto [reader, added] =
        readers_.try_emplace(segment.sequence, directory_->Path(SegmentName(segment.sequence)),
                             segment.previous.index.Next());
    const Status status = reader->second.Read(directory_->env(), from, end, batch);
    if (!status.ok()) return directory_->Checked(status);
    from = end;
  }
  return Status::Ok();
}

Status Log::Compact(Index index) {
  if (!directory_->failure().ok()) return directory_->failure();
  size_t removed = segments_.size() - 1;
  while (removed > 0 && segments_[removed].previous.index > index) --removed;
  for (; removed > 0; --removed) {
    readers_.erase(segments_.front().sequence);
    const std::string path = directory_->Path(SegmentName(segments_.front().sequence));
    const Status status = directory_->Checked(directory_->env()->Remove(path));
    if (!status.ok()) return status;
    segments_.erase(segments_.begin());
  }
  return Status::Ok();
}

Status Log::StartSegment() {
  if (!directory_->failure().ok()) return directory_->failure();
  const SegmentHeader& tail = segments_.back();
  return WriteSegment({tail.identity, tail.sequence + 1, last_, durable_}, {});
}

uint64_t Log::BytesAfter(Index index) const {
  uint64_t bytes = 0;
  uint64_t size = written_.offset;
  Index last = last_.index;
  for (auto segment = segments_.rbegin(); segment != segments_.rend() && last > index; ++segment) {
    const Index previous = std::min(segment->previous.index, last);
    if (previous < index) {
      const double share = static_cast<double>(last - index) / static_cast<double>(last - previous);
      return bytes + static_cast<uint64_t>(share * static_cast<double>(size));
    }
    bytes += size;
    size = segment->previous_end.offset;
    last = previous;
  }
  return bytes;
}

Status Log::WriteSegment(const SegmentHeader& header, const std::vector<Entry>& entries) {
  SegmentPoint end;
  const std::string bytes = EncodeSegment(header, mark_, entries, &end);
  std::unique_ptr<File> file;
  const Status status = WriteFileAtomically(directory_->env(), directory_->path(),
                                            SegmentName(header.sequence), bytes, &file);
  if (!status.ok()) return Checked(status);
  segments_.push_back(header);
  last_ =
      entries.empty() ? header.previous : LogPosition{entries.back().term, entries.back().index};
  noted_ = last_.index;
  file_ = std::move(file);
  seed_ = SegmentSeed(bytes);
  written_ = durable_ = end;
  prepared_ = 0;
  abandoned_ = false;
  return status;
}

void Log::Prepare(uint64_t end, uint64_t size) {
  if (end <= prepared_ || end >= options_.segment_size) return;
  if (size > options_.prepared_bytes / kPreparedBatches) return;
  const size_t room =
      AtMost(SIZE_MAX, std::min(options_.prepared_bytes, options_.segment_size - end));
  file_->Prepare(end, room);
  prepared_ = end + room;
}

Status Log::RewriteSegment(const LogContent& content) {
  const std::string path = directory_->Path(SegmentName(content.segments.back().sequence));
  std::string bytes;
  Segment segment;
  std::unique_ptr<File> file;
  Status status = ReadFile(directory_->env(), path, &bytes);
  if (!status.ok()) return status;
  if (!DecodeSegment(bytes, &segment) || segment.IsCorrupt() ||
      segment.terms.last().index != content.LastIndex()) {
    return Checked(Status(StatusCode::kCorruption, Cat(path, " has changed since it was read")));
  }
  bytes.resize(AtMost(bytes.size(), segment.end.offset));
  status = directory_->env()->Open(path, OpenMode::kWrite, &file);
  if (status.ok()) status = file->Write(0, bytes);
  if (status.ok()) status = file->Sync();
  // The file may have got its name just now.
  if (status.ok()) status = directory_->env()->SyncDirectory(directory_->path());
  if (!status.ok()) return Checked(status);
  segments_.push_back(segment.header);
  last_ = content.terms.last();
  file_ = std::move(file);
  seed_ = SegmentSeed(bytes);
  written_ = durable_ = segment.end;
  // An unfinished write may follow.
  abandoned_ = true;
  return status;
}

Status Log::Checked(Status outcome) {
  if (outcome.code() == StatusCode::kNoSpace) abandoned_ = true;
  return directory_->Checked(std::move(outcome));
}

}  // namespace raft
