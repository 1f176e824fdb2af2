// Log: the durable log of a node, as segments in files `log-<sequence>`.
//
// A batch of entries is one write and one sync at the end of the last segment. Everything else that
// happens to a log begins a new segment, which appears whole or not at all: a full segment, the
// replacement of entries, a snapshot that takes the place of the log, and what follows a write that
// failed. So no file is ever cut and no record written over, and the header of a new segment says
// which part of the one before still counts.
#ifndef RAFT_STORAGE_LOG_H_
#define RAFT_STORAGE_LOG_H_

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "raft-core/message.h"
#include "raft-core/status.h"
#include "raft-storage/data_directory.h"
#include "raft-storage/entry_batch.h"
#include "raft-storage/log_terms.h"
#include "raft-storage/segment.h"
#include "raft-storage/segment_reader.h"

namespace raft {

// What the files of a log say.
struct LogContent {
  // The headers of the segments, without gaps in their sequence.
  std::vector<SegmentHeader> segments;
  // Older segments, which a compaction removed and a crash brought back, or the remains of a log
  // that lost a segment: then the base is beyond the node's snapshot.
  std::vector<std::string> leftovers;
  LogTerms terms;
  // The last ones: see ReadLog.
  std::vector<Entry> entries;
  Mark mark;
  // The highest index that any record mentions. When the log is corrupt, it was at least so long.
  Index last_mentioned;
  // Bytes at the end that belong to a write which was not finished, and which nobody relies on.
  uint64_t torn_bytes = 0;

  Index LastIndex() const { return terms.last().index; }
  // Whether the log is as Log::Create leaves it: no node has used it.
  bool IsNew() const;
};

// Reads a log without changing anything. content->entries are those of the last segment and of as
// many before it as take to reach `max_bytes` of their files. Errors: kNotFound if there is none;
// kInvalidConfig for another version; those of the Env; and kCorruption with a report, when entries
// are damaged that had been durable. *content then has what is before the damage.
Status ReadLog(Env* env, const std::string& directory, LogContent* content,
               uint64_t max_bytes = kNoLimit);

struct LogOptions {
  // A segment that has reached this size in bytes is followed by a new one. At a start the last
  // segment is written anew. In smaller ones large batches are slow: the name of each segment has
  // to become durable, too.
  uint64_t segment_size = 16 << 20;
  // The last entries are in memory, as far as they take no more bytes than this there, and the very
  // last one always. Others are read from the files when a follower needs them.
  uint64_t memory_bytes = 32 << 20;
  // So many bytes behind its end are zeros where that makes syncs quicker: see File::Prepare.
  // Writing them takes time, so it is skipped for a batch of more than prepared_bytes / 64.
  uint64_t prepared_bytes = 256 << 10;
};

class Log {
 public:
  // Creates an empty log. The directory is borrowed.
  static Status Create(DataDirectory* directory, const Identity& identity,
                       const LogOptions& options, std::unique_ptr<Log>* log);
  // Opens the log that was read, and makes durable whatever was found. REQUIRES: content.base is
  // covered by a snapshot.
  static Status Open(DataDirectory* directory, const LogContent& content, const LogOptions& options,
                     std::unique_ptr<Log>* log);

  // Appends entries behind `previous`, replacing what follows it; ok only when they are durable.
  // If `previous` is not in the log, it is the end of a snapshot and replaces the whole log. After
  // kNoSpace nothing was appended, and Append may be called again. Any other error is final.
  Status Append(const LogPosition& previous, const std::vector<Entry>& entries);
  // Notes what is known, without making it durable: a small write, to be done when nothing else is.
  // It proves that the last entries were durable, should they be damaged. Errors: as Append.
  Status Note(const Mark& mark);
  // Makes durable what was noted. After a full disk, only the next Append does. Errors: as Append.
  Status Sync();
  // Reads entries of [from, to) from the files, as far as the batch takes them. REQUIRES: they are
  // in the log. Errors: as SegmentReader::Read, all final.
  Status Read(Index from, Index to, EntryBatch* batch);
  // Removes segments that hold nothing but entries up to `index`. REQUIRES: a snapshot covers them.
  Status Compact(Index index);
  // Begins a new segment, so that Compact can remove all that is in the log now. Errors: as Append.
  Status StartSegment();

  // About how much the files hold of the entries after `index`: within a segment, all count alike.
  uint64_t BytesAfter(Index index) const;
  // The end of the log.
  const LogPosition& last() const { return last_; }

 private:
  Log(DataDirectory* directory, const LogOptions& options)
      : directory_(directory), options_(options) {}
  // Writes a segment with the entries; it becomes the last one.
  Status WriteSegment(const SegmentHeader& header, const std::vector<Entry>& entries);
  // Prepares the last segment for what follows a batch of `size` bytes that ends at `end`.
  void Prepare(uint64_t end, uint64_t size);
  // Makes the last segment durable without taking space: it is written over with the same bytes,
  // and takes no more records.
  Status RewriteSegment(const LogContent& content);
  // Passes on the outcome of writing to the last segment.
  Status Checked(Status outcome);

  DataDirectory* const directory_;
  const LogOptions options_;
  std::vector<SegmentHeader> segments_;
  // Of those segments from which entries were read back, by their sequence.
  std::map<uint64_t, SegmentReader> readers_;
  LogPosition last_;
  // The last mark, and the end of the log then.
  Mark mark_;
  Index noted_;
  // The last segment: its file, its seed, and how far it is written and durable.
  std::unique_ptr<File> file_;
  uint32_t seed_ = 0;
  SegmentPoint written_;
  SegmentPoint durable_;
  // Up to here the file was prepared for records.
  uint64_t prepared_ = 0;
  // Whether a write failed for lack of space, so that nobody knows what is behind durable_.
  bool abandoned_ = false;
  // What was appended last; a member only to use its memory again, which the system would have to
  // clear otherwise.
  std::string records_;
};

}  // namespace raft

#endif  // RAFT_STORAGE_LOG_H_
