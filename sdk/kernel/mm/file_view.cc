#include "mm/file_view.h"

#include <algorithm>
#include <cstring>
#include <utility>

#include "host/holes.h"
#include "mm/pages.h"
#include "mm/protection.h"
#include "mm/sparse.h"
#include "mm/write_back.h"
#include "system_call.h"

namespace kernel {
namespace {

constexpr size_t kLargestRead = size_t{256} << 10;

// Each has the one place of its inode number.
constinit IntervalTree<MappedFile> mapped_files;

int64_t KeyOf(FileId id) { return static_cast<int64_t>(id.inode % INT64_MAX); }

Range PagesAround(size_t from, size_t to) { return {from - from % kPageSize, WholePages(to)}; }

}  // namespace

MappedFile* MappedFile::Find(Inode& inode) {
  if (mapped_files.empty()) return nullptr;
  const FileId id = inode.id();
  for (MappedFile& file : mapped_files.In(KeyOf(id), KeyOf(id) + 1)) {
    if (file.id_ == id) return &file;
  }
  return nullptr;
}

MappedFile::MappedFile(FileId id) : id_(id) {
  mapped_files.Insert(*this, KeyOf(id), KeyOf(id) + 1);
}

MappedFile::~MappedFile() { mapped_files.Remove(*this); }

long MappedFile::Flush(int64_t begin, int64_t end) const {
  for (FileView& view : storing_views().In(begin, end)) {
    RETURN_IF_ERROR(view.FlushRange(begin, end));
  }
  return 0;
}

FileView::FileView(MappedFile& file, Source source, PageHandle pages, size_t size, bool writable)
    : file_(&file), source_(std::move(source)), pages_(pages), size_(size), writable_(writable) {
  Enter();
}

FileView::~FileView() {
  Leave();
  clean_.Zero(0, size_);
}

void FileView::Enter() {
  file_->views(source_.shared, writable_).Insert(*this, begin_offset(), end_offset());
  WatchView(*this);
}

void FileView::Leave() { file_->views(source_.shared, writable_).Remove(*this); }

long FileView::Create(const Source& source, PageHandle pages, size_t size, bool writable,
                      Ref<Backing>& backing) {
  Ref<MappedFile> file = MappedFile::Find(*source.inode);
  if (!file) file = MakeRef<MappedFile>(source.inode->id());
  file->size = source.inode->Size();
  RETURN_IF_ERROR(file->size);
  const Ref<FileView> view = new FileView(*file, source, pages, size, false);
  RETURN_IF_ERROR(file->Flush(view->begin_offset(), view->end_offset()));
  view->ShowSize();
  if (Status status; view->backed_ > kLargestRead) {
    // Counting the blocks makes the host find the holes.
    RETURN_IF_ERROR(source.inode->Stat(status));
  }
  RETURN_IF_ERROR(view->Load(0, view->backed_, Contents::kZeros));
  if (writable) RETURN_IF_ERROR(view->AllowWrites());
  backing = view;
  return 0;
}

Ref<FileView> FileView::PartAt(size_t at, PageHandle pages, size_t size) const {
  Source source = source_;
  source.offset += static_cast<int64_t>(at);
  Ref<FileView> part = new FileView(*file_, std::move(source), pages, size, writable_);
  part->backed_ = std::min(size, backed_ - std::min(at, backed_));
  return part;
}

Ref<Backing> FileView::Split(UserAddress address) {
  const size_t at = address - pages_.start;
  const Ref<FileView> upper = PartAt(at, {pages_.segment, address}, size_ - at);
  upper->clean_ = clean_.From(at);
  Leave();
  size_ = at;
  Enter();
  backed_ -= upper->backed_;
  return upper;
}

bool FileView::IsContinuedBy(const Backing& next) const {
  const auto& view = static_cast<const FileView&>(next);
  return view.file_.get() == file_.get() && view.begin_offset() == end_offset();
}

long FileView::MapAgain(UserAddress from, size_t /*leaving*/, UserAddress to, size_t size,
                        Ref<Backing>& backing) {
  Source source = source_;
  source.offset += static_cast<int64_t>(from - pages_.start);
  return Create(source, PageHandle::At(to), size, writable_, backing);
}

Ref<Backing> FileView::Duplicate(PageHandle copy, size_t size) const {
  return PartAt(copy.start - pages_.start, copy, size);
}

void FileView::GrantWriting(Inode& inode) {
  source_.inode = &inode;
  source_.may_write = true;
}

long FileView::AllowWrites() {
  if (writable_) return 0;
  if (source_.shared) {
    if (!source_.may_write) return -EACCES;
    // Nothing has cleared a flag so far, so the pages without one are zero.
    Range rest = PagesAround(0, backed_);
    for (Range run; !(run = pages_.FirstChanged(rest)).empty(); rest.begin = run.end) {
      for (size_t at = run.begin; at < run.end; at += kPageSize) {
        RETURN_IF_ERROR(clean_.Write(at, pages_.Peek(at, std::min(kPageSize, backed_ - at))));
      }
    }
  }
  Leave();
  writable_ = true;
  Enter();
  return 0;
}

long FileView::Flush(UserAddress begin, UserAddress end) {
  return Store(begin - pages_.start, std::min(end - pages_.start, backed_));
}

long FileView::Sync(UserAddress begin, UserAddress end) {
  // This view may be destroyed meanwhile.
  const Ref<Inode> inode = source_.inode;
  const int64_t offset = source_.offset + static_cast<int64_t>(begin - pages_.start);
  return inode->Sync(true, {offset, offset + static_cast<int64_t>(end - begin)});
}

long FileView::Reload(UserAddress begin, UserAddress end) {
  const size_t from = begin - pages_.start;
  const size_t to = std::min(end - pages_.start, WholePages(backed_));
  if (from >= to) return 0;
  RETURN_IF_ERROR(file_->Flush(begin_offset() + static_cast<int64_t>(from),
                               begin_offset() + static_cast<int64_t>(to)));
  if (to > backed_) pages_.Zero(backed_, to - backed_);
  return Load(from, std::min(to, backed_));
}

UserAddress FileView::BackedEnd() const { return pages_.start + WholePages(backed_); }

long FileView::FlushRange(int64_t begin, int64_t end) {
  return Store(PlaceOf(begin, backed_), PlaceOf(end, backed_));
}

long FileView::ShowWrite(int64_t begin, int64_t end) {
  const size_t unchangeable = follows_file() ? 0 : WholePages(backed_);
  ShowSize();
  return Load(std::max(PlaceOf(begin, backed_), unchangeable), PlaceOf(end, backed_));
}

void FileView::ShowSize() {
  const size_t backed = PlaceOf(file_->size, size_);
  const size_t committed = WholePages(backed_);
  if (backed < backed_) {
    ForgetRights();
    pages_.Zero(backed, committed - backed);
    clean_.Zero(backed, committed);
    compared_ = std::min(compared_, backed);
  } else if (backed > backed_) {
    // Stores beyond the end of the file never become part of it.
    if (follows_file()) pages_.Zero(backed_, committed - backed_);
    pages_.Commit(committed, WholePages(backed) - committed);
  }
  backed_ = backed;
}

size_t FileView::PlaceOf(int64_t offset, size_t limit) const {
  return static_cast<size_t>(
      std::clamp<int64_t>(offset - source_.offset, 0, static_cast<int64_t>(limit)));
}

long FileView::Load(size_t from, size_t to, Contents before) {
  if (from >= to) return 0;
  const Buffer buffer(std::min(to - from, kLargestRead));
  if (!buffer) return -ENOMEM;
  while (from < to) {
    if (before == Contents::kZeros && to - from > kLargestRead) {
      const int64_t offset = source_.offset + static_cast<int64_t>(from);
      from = PlaceOf(host::SkipHole(source_.inode->HostHandle(), offset), to);
      if (from == to) break;
    }
    const long count =
        source_.inode->Read(buffer.bytes().first(std::min(to - from, buffer.size())),
                            source_.offset + static_cast<int64_t>(from), MayUnlock::kNo);
    // In other hosts, another process may have truncated the file.
    if (count <= 0) return count < 0 ? count : -EIO;
    for (ConstBytes rest = buffer.bytes().first(static_cast<size_t>(count)); !rest.empty();) {
      const ConstBytes page = rest.first(std::min(rest.size(), kPageSize - from % kPageSize));
      if (tracks_stores()) RETURN_IF_ERROR(clean_.Write(from, page));
      const bool stays_zero =
          IsZero(page) && (before == Contents::kZeros || IsZero(pages_.Peek(from, page.size())));
      if (!stays_zero) Show(from, page);
      from += page.size();
      rest = rest.subspan(page.size());
    }
  }
  return 0;
}

void FileView::Show(size_t at, ConstBytes bytes) {
  pages_.Write(at, bytes);
  // For AllowWrites.
  if (source_.shared && !writable_) pages_.SetChanged(PagesAround(at, at + bytes.size()), true);
}

long FileView::Store(size_t from, size_t to) {
  if (!tracks_stores() || from >= to) return 0;
  size_t compared = 0;
  Range rest = PagesAround(from, to);
  pages_.CollectStores(rest);
  for (Range run; !(run = pages_.FirstChanged(rest)).empty(); rest.begin = run.end) {
    // Before the comparison, because other threads may store more meanwhile.
    pages_.SetChanged(run, false);
    for (size_t at = run.begin; at < run.end; at += kPageSize) {
      if (const long result = StorePage(at, std::min(at + kPageSize, backed_)); result < 0) {
        pages_.SetChanged({at, run.end}, true);
        return result;
      }
    }
    compared += run.size();
  }
  if (to - from == backed_) compared_ = compared;
  return 0;
}

// Calls `visit` with the other views that show a range of the file.
template <typename Visit>
void FileView::ForEachFollower(int64_t offset, size_t size, Visit visit) {
  for (const FileViews& views : file_->following_views()) {
    for (FileView& other : views.In(offset, offset + static_cast<int64_t>(size))) {
      if (&other != this) visit(other);
    }
  }
}

long FileView::StorePage(size_t from, size_t to) {
  ConstBytes changed = pages_.Peek(from, to - from);
  if (AreEqual(changed, clean_.Peek(from))) return 0;
  uint8_t* clean = clean_.Edit(from);
  if (clean == nullptr) return -ENOMEM;
  for (; changed.front() == *clean; ++from, ++clean) changed = changed.subspan(1);
  while (changed.back() == clean[changed.size() - 1]) changed = changed.first(changed.size() - 1);
  // Other threads may store more while the host writes.
  static constinit uint8_t snapshot[kPageSize] = {};
  const ConstBytes now(snapshot, changed.size());
  std::memcpy(snapshot, changed.data(), now.size());
  const int64_t offset = source_.offset + static_cast<int64_t>(from);
  // Nothing may fail after the write.
  bool has_memory = true;
  ForEachFollower(offset, now.size(), [&](FileView& other) {
    if (other.tracks_stores() && other.clean_.Edit(other.PlaceOf(offset, other.size_)) == nullptr)
      has_memory = false;
  });
  if (!has_memory) return -ENOMEM;
  for (size_t done = 0; done < now.size();) {
    const long count = source_.inode->Write(now.subspan(done), offset + static_cast<int64_t>(done),
                                            MayUnlock::kNo);
    if (count <= 0) return count < 0 ? count : -EIO;
    done += static_cast<size_t>(count);
  }
  ForEachFollower(offset, now.size(),
                  [&](FileView& other) { other.ShowStores(offset, now, clean); });
  std::memcpy(clean, snapshot, now.size());
  return 0;
}

// Byte by byte, because this view may have stores of its own between the other's.
void FileView::ShowStores(int64_t offset, ConstBytes now, const uint8_t* before) {
  const size_t begin = PlaceOf(offset, backed_);
  const size_t end = PlaceOf(offset + static_cast<int64_t>(now.size()), backed_);
  if (begin == end) return;
  static constinit uint8_t contents[kPageSize] = {};
  std::memcpy(contents, pages_.Peek(begin, end - begin).data(), end - begin);
  uint8_t* const clean = tracks_stores() ? clean_.Edit(begin) : nullptr;
  for (size_t at = begin; at < end; ++at) {
    const auto i = static_cast<size_t>(source_.offset + static_cast<int64_t>(at) - offset);
    if (now[i] == before[i]) continue;
    // Its own store to the same byte is still to be written, and may be the newer one.
    if (clean == nullptr || contents[at - begin] == clean[at - begin])
      contents[at - begin] = now[i];
    if (clean != nullptr) clean[at - begin] = now[i];
  }
  Show(begin, {contents, end - begin});
}

}  // namespace kernel
