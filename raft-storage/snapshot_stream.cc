#include "raft-storage/snapshot_stream.h"

#include <algorithm>
#include <iterator>
#include <string_view>
#include <utility>

#include "raft-core/planted_bug.h"

namespace raft {
namespace {

// A piece that asks how much has arrived is a fraction of the others, so that asking adds little
// to a line that is too slow for an answer in time.
constexpr size_t kAskingFraction = 16;

}  // namespace

bool SnapshotSender::IsDue() const {
  if (failed_) return false;
  if (asks_ || sent_.empty()) return true;
  const uint64_t end = sent_.back().end;
  // The first answer may say that much has arrived before. The last piece waits for all others, as
  // it has no answer of its own.
  const bool waits = arrived_ == 0 || (is_read_ && end == buffer_offset_ + buffer_.size());
  return !waits && sent_.size() < kMaxPiecesInFlight && end - arrived_ < window_.limit() &&
         !HasBug(Bug::kLogNotKept);
}

Status SnapshotSender::Next(Message* piece) {
  const bool asks = std::exchange(asks_, false);
  has_asked_ |= asks;
  const uint64_t offset = asks || sent_.empty() ? arrived_ : sent_.back().end;
  uint64_t size = asks ? std::max<size_t>(piece_bytes_ / kAskingFraction, 1) : piece_bytes_;
  if (adapts_pieces_) size = std::min(size, asks ? SendWindow::kMinBytes : window_.message_limit());
  // A byte more shows whether these are the last ones.
  const Status status = Read(offset + size + 1);
  failed_ = !status.ok();
  if (failed_) return status;
  const std::string_view data = std::string_view(buffer_).substr(
      static_cast<size_t>(offset - buffer_offset_), static_cast<size_t>(size));
  const uint64_t end = offset + data.size();
  if (!asks || sent_.empty()) sent_.push_back({end, now_ticks_, end - arrived_});
  *piece = message_;
  piece->offset = offset;
  Snapshot snapshot = *message_.snapshot;
  snapshot.data = Bytes(data);
  piece->snapshot = std::make_shared<const Snapshot>(std::move(snapshot));
  return status;
}

Status SnapshotSender::Read(uint64_t end) {
  if (reader_ == nullptr) {
    const Status status = storage_->OpenSnapshot(&reader_);
    if (!status.ok()) return status;
    if (reader_->info().position.index != index()) return Status(StatusCode::kSnapshotOutOfDate);
  }
  std::string chunk;
  while (true) {
    // Moving the rest forward only when at least as much has arrived keeps the cost linear.
    const uint64_t done = std::min<uint64_t>(arrived_ - buffer_offset_, buffer_.size());
    if (2 * done >= buffer_.size()) {
      buffer_.erase(0, static_cast<size_t>(done));
      buffer_offset_ += done;
    }
    if (is_read_ || buffer_offset_ + buffer_.size() >= end) break;
    const Status status = reader_->Read(&chunk);
    if (!status.ok()) return status;
    is_read_ = chunk.empty();
    buffer_.append(chunk);
  }
  // Nobody can have received more than there is.
  const bool is_possible = arrived_ <= buffer_offset_ + buffer_.size();
  return is_possible ? Status::Ok() : Status(StatusCode::kMalformed);
}

void SnapshotSender::Take(const Message& answer) {
  if (answer.term != message_.term || answer.index != index()) return;
  failed_ |= answer.offset == 0 && arrived_ > 0;
  if (answer.offset <= arrived_) return;
  arrived_ = answer.offset;
  idle_ticks_ = 0;
  asks_ = false;
  const bool has_asked = std::exchange(has_asked_, false);
  const auto last = std::find_if(sent_.begin(), sent_.end(),
                                 [this](const Sent& sent) { return sent.end == arrived_; });
  if (last == sent_.end()) {
    // If it answers a question, what was under way is lost. If not, a piece from before a loss has
    // ended there, and to send a window again for each of those would flood the link.
    std::erase_if(sent_, [&](const Sent& sent) { return has_asked || sent.end < arrived_; });
    return;
  }
  window_.Acknowledged(last->flight_bytes, now_ticks_ - last->ticks);
  sent_.erase(sent_.begin(), std::next(last));
}

int SnapshotSender::Tick() {
  ++now_ticks_;
  asks_ |= ++idle_ticks_ % election_ticks_ == 0;
  return idle_ticks_;
}

Status SnapshotReceiver::Take(const Message& piece, Message* answer, bool* complete) {
  const Snapshot& snapshot = *piece.snapshot;
  const Stream stream(piece.term, snapshot.index);
  *complete = false;
  if (piece.offset == 0 && (writer_ == nullptr || stream > stream_)) {
    // Given up first, as the next one may use the same file.
    Drop();
    const Status status =
        storage_->StartSnapshot({{snapshot.term, snapshot.index}, snapshot.membership}, &writer_);
    if (!status.ok()) return status;
    stream_ = stream;
    size_ = 0;
  }
  const bool belongs = writer_ != nullptr && stream == stream_;
  if (belongs && piece.offset == size_ && snapshot.data.empty()) {
    // Whether it belongs to the log is for Raft to say: entries there may be about to be replaced.
    const Status status = writer_->Finish();
    Drop();
    *complete = status.ok();
    return status;
  }
  if (belongs && !snapshot.data.empty()) {
    if (const Status status = Write(piece.offset, snapshot.data); !status.ok()) {
      Drop();
      return status;
    }
  }
  *answer = {};
  answer->type = MessageType::kSnapResp;
  answer->from = piece.to;
  answer->to = piece.from;
  answer->term = piece.term;
  answer->log_term = snapshot.term;
  answer->index = snapshot.index;
  answer->offset = belongs ? size_ : 0;
  return Status::Ok();
}

Status SnapshotReceiver::Write(uint64_t offset, const Bytes& data) {
  early_[offset] = data;
  for (; !early_.empty() && early_.begin()->first <= size_; early_.erase(early_.begin())) {
    const auto& [begin, bytes] = *early_.begin();
    if (size_ - begin >= bytes.size()) continue;
    const std::string_view news = bytes.view().substr(static_cast<size_t>(size_ - begin));
    if (const Status status = writer_->Append(news); !status.ok()) return status;
    size_ += news.size();
  }
  if (early_.size() > kMaxPiecesInFlight) early_.erase(std::prev(early_.end()));
  return Status::Ok();
}

void SnapshotReceiver::GiveUp(Term term, Index applied) {
  if (stream_.first < term || stream_.second <= applied) Drop();
}

void SnapshotReceiver::Drop() {
  writer_ = nullptr;
  early_.clear();
}

}  // namespace raft
