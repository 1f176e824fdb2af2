#include "raft-storage/snapshot_stream.h"

#include <algorithm>
#include <utility>

namespace raft {
namespace {

// The first piece also asks how much has arrived. It is a fraction of the others, so that the
// answer comes in time on a line that is too slow for them: each sender then adds one piece.
constexpr size_t kFirstPieceFraction = 16;

}  // namespace

Status SnapshotSender::Next(Message* piece) {
  due_ = false;
  if (const Status status = Read(); !status.ok()) return status;
  size_t size =
      offset_ == 0 ? std::max<size_t>(piece_bytes_ / kFirstPieceFraction, 1) : piece_bytes_;
  if (window_.has_value()) size = static_cast<size_t>(std::min<uint64_t>(size, window_->limit()));
  const std::string_view data = std::string_view(buffer_).substr(0, size);
  next_offset_ = offset_ + data.size();
  *piece = message_;
  piece->offset = offset_;
  Snapshot snapshot = *message_.snapshot;
  snapshot.data = Bytes(data);
  piece->snapshot = std::make_shared<const Snapshot>(std::move(snapshot));
  return Status::Ok();
}

Status SnapshotSender::Read() {
  if (reader_ == nullptr) {
    const Status status = storage_->OpenSnapshot(&reader_);
    if (!status.ok()) return status;
    if (reader_->info().position.index != index()) return Status(StatusCode::kSnapshotOutOfDate);
  }
  while (true) {
    const uint64_t skipped = std::min<uint64_t>(next_offset_ - offset_, buffer_.size());
    buffer_.erase(0, static_cast<size_t>(skipped));
    offset_ += skipped;
    if (buffer_.size() >= piece_bytes_) return Status::Ok();
    std::string chunk;
    const Status status = reader_->Read(&chunk);
    if (!status.ok()) return status;
    if (chunk.empty()) break;
    buffer_.append(chunk);
  }
  // Nobody can have received more than there is.
  return offset_ == next_offset_ ? Status::Ok() : Status(StatusCode::kMalformed);
}

void SnapshotSender::Take(const Message& answer) {
  if (answer.term != message_.term || answer.index != index() || answer.offset <= offset_) return;
  // A repeated answer says nothing about the link.
  if (window_.has_value() && !due_) {
    window_->Acknowledged(next_offset_ - offset_, static_cast<uint64_t>(idle_ticks_));
  }
  next_offset_ = answer.offset;
  due_ = true;
  idle_ticks_ = 0;
}

Status SnapshotReceiver::Take(const Message& piece, Message* answer, bool* complete) {
  const Snapshot& snapshot = *piece.snapshot;
  const Stream stream(piece.term, snapshot.index);
  *complete = false;
  if (piece.offset == 0 && (writer_ == nullptr || stream > stream_)) {
    // Given up first, as the next one may use the same file.
    writer_ = nullptr;
    const Status status =
        storage_->StartSnapshot({{snapshot.term, snapshot.index}, snapshot.membership}, &writer_);
    if (!status.ok()) return status;
    stream_ = stream;
    size_ = 0;
  }
  const bool belongs = writer_ != nullptr && stream == stream_;
  if (belongs && piece.offset == size_) {
    if (snapshot.data.empty()) {
      // Whether it belongs to the log is for Raft to say: entries there may be about to be
      // replaced.
      const Status status = std::exchange(writer_, nullptr)->Finish();
      *complete = status.ok();
      return status;
    }
    if (const Status status = writer_->Append(snapshot.data.view()); !status.ok()) {
      writer_ = nullptr;
      return status;
    }
    size_ += snapshot.data.size();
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

void SnapshotReceiver::GiveUp(Term term, Index applied) {
  if (stream_.first < term || stream_.second <= applied) writer_ = nullptr;
}

}  // namespace raft
