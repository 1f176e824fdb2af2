// Mappings of files. WebAssembly has no page faults, so a mapping is a copy of the file's range, a
// view, and the calls that touch the file keep the two equal (mm/write_back.h). Stores to a shared
// view are found by comparing it with a second, clean copy: the pages that write barriers have
// marked (mm/card_marks.h), or all in a program without them.
//
// Other threads run, and may store to a view, during every read or write of its file.

#ifndef BACKTAB_KERNEL_MM_FILE_VIEW_H_
#define BACKTAB_KERNEL_MM_FILE_VIEW_H_

#include <array>
#include <cstdint>
#include <span>

#include "base/interval_tree.h"
#include "base/list.h"
#include "base/ref.h"
#include "fs/inode.h"
#include "mm/clean_copy.h"
#include "mm/mappings.h"
#include "mm/page_handle.h"
#include "mm/pages.h"

namespace kernel {

class FileView;

// By their ranges of the file.
using FileViews = IntervalTree<FileView>;

// A file that has views. They keep it alive.
class MappedFile final : public RefCounted, public IntervalNode {
 public:
  // Null if the file has no views.
  static MappedFile* Find(Inode& inode);

  explicit MappedFile(FileId id);
  ~MappedFile() override;

  FileId id() const { return id_; }

  // Each kind of view has a tree, so that a search passes over none that it has no use for.
  FileViews& views(bool shared, bool writable) {
    return shared ? views_[writable ? 2 : 3] : views_[writable ? 0 : 1];
  }
  std::span<const FileViews> all_views() const { return views_; }
  std::span<const FileViews> following_views() const { return all_views().subspan(1); }
  std::span<const FileViews> shared_views() const { return all_views().subspan(2); }
  const FileViews& storing_views() const { return views_[2]; }

  // Writes the stores of all views in a range of the file.
  long Flush(int64_t begin, int64_t end) const;

  int64_t size = 0;
  int64_t largest_size = kLargestFile;

 private:
  const FileId id_;
  std::array<FileViews, 4> views_;
};

// The lists of mm/write_back.cc.
struct OnDisk;
struct Overlapping;

class FileView final : public Backing,
                       public IntervalNode,
                       public ListNode<OnDisk>,
                       public ListNode<Overlapping> {
 public:
  struct Source {
    Ref<Inode> inode;
    int64_t offset = 0;
    bool shared = false;
    // Whether a shared view may ever write to the file.
    bool may_write = false;
  };

  // Fills reserved pages from a file. The view's addresses count from `pages.start`.
  static long Create(const Source& source, PageHandle pages, size_t size, bool writable,
                     Ref<Backing>& backing);
  ~FileView() override;

  Ref<Backing> Split(UserAddress address) override;
  bool IsContinuedBy(const Backing& next) const override;
  long MapAgain(UserAddress from, size_t leaving, UserAddress to, size_t size,
                Ref<Backing>& backing) override;
  void GrantWriting(Inode& inode) override;
  long AllowWrites() override;
  long Flush(UserAddress begin, UserAddress end) override;
  long Sync(UserAddress begin, UserAddress end) override;
  long Reload(UserAddress begin, UserAddress end) override;
  UserAddress BackedEnd() const override;

  // For fork: a view like a part of this private one, of pages that are a copy of that part.
  Ref<Backing> Duplicate(PageHandle copy, size_t size) const;

  PageHandle pages() const { return pages_; }
  const MappedFile& file() const { return *file_; }
  const Source& source() const { return source_; }
  int64_t begin_offset() const { return source_.offset; }
  int64_t end_offset() const { return source_.offset + static_cast<int64_t>(size_); }

  // The bytes in which it looks for stores, and whether it does.
  size_t backed() const { return backed_; }
  bool tracks_stores() const { return source_.shared && writable_; }
  // The bytes that the last flush of the whole view has compared.
  size_t compared() const { return compared_; }

  // These take a range of the file, of which they use their part.
  long FlushRange(int64_t begin, int64_t end);
  long ShowWrite(int64_t begin, int64_t end);

  // Follows the file's size, taking what it has grown by for zeros.
  void ShowSize();

 private:
  FileView(MappedFile& file, Source source, PageHandle pages, size_t size, bool writable);

  // A view like a part of this one, in the given pages.
  Ref<FileView> PartAt(size_t at, PageHandle pages, size_t size) const;

  // A view leaves its file's tree while its range or its kind changes.
  void Enter();
  void Leave();

  // Nothing tells which pages of a private view the program has changed.
  bool follows_file() const { return source_.shared || !writable_; }

  // The place of a file offset in the view, at most `limit`.
  size_t PlaceOf(int64_t offset, size_t limit) const;

  // `before` is what the pages have so far.
  long Load(size_t from, size_t to, Contents before = Contents::kAny);
  void Show(size_t at, ConstBytes bytes);
  long Store(size_t from, size_t to);
  long StorePage(size_t from, size_t to);
  template <typename Visit>
  void ForEachFollower(int64_t offset, size_t size, Visit visit);
  void ShowStores(int64_t offset, ConstBytes now, const uint8_t* before);

  Ref<MappedFile> file_;
  Source source_;
  PageHandle pages_;
  size_t size_;
  bool writable_;
  // The bytes that the file covers. Pages after them are not committed, and so cost nothing.
  size_t backed_ = 0;
  // What the file has in those bytes, followed by zeros, if the view tracks stores.
  CleanCopy clean_;
  size_t compared_ = 0;
};

}  // namespace kernel

#endif  // BACKTAB_KERNEL_MM_FILE_VIEW_H_
