#include "shared/mm/shared_mapping.h"

#include <algorithm>
#include <utility>

#include "shared/mm/address_space.h"
#include "system_call.h"

namespace kernel {
namespace {

// Up to this size, a view that no one writes to is moved between processes like any other. A larger
// one is mapped again, since the calls that change a file keep all its views equal at no cost.
constexpr size_t kLargestMovedView = size_t{64} << 10;

// The offsets of a view's segment for at most `size` bytes from an offset of the file on.
Range OffsetsIn(const FileView& view, int64_t offset, size_t size) {
  const auto first = static_cast<size_t>(offset - view.begin_offset());
  return {first, first + static_cast<size_t>(std::min<uint64_t>(size, view.end_offset() - offset))};
}

// Bytes can be at only one address of an address space.
bool HasElsewhere(AddressSpace& space, const Segment& segment, Range offsets, Range moving) {
  for (const Extent& extent : segment.ExtentsIn(offsets)) {
    if (extent.residence.space != &space) continue;
    const Range common = Intersect(extent.offsets(), offsets);
    const Range addresses = {extent.AddressOf(common.begin), extent.AddressOf(common.end)};
    if (Intersect(addresses, moving).size() != addresses.size()) return true;
  }
  return false;
}

}  // namespace

SharedMapping::~SharedMapping() {
  for (const Part* const part : parts_) {
    // At the end of a process there is no one to tell of an error.
    if (part->view && part->view->references() == 1) part->view->Flush(0, SIZE_MAX);
    delete part;
  }
}

SharedMapping::Part& SharedMapping::AddPart(Range addresses, Segment& segment, size_t offset,
                                            FileView* view) {
  Part& part = *parts_.emplace_back(new Part(space_.residence(), addresses, segment, offset));
  part.view = view;
  space_.shared_extents().PushBack(part);
  return part;
}

Ref<SharedMapping> SharedMapping::OfSegment(Range addresses, Segment& segment, size_t offset,
                                            bool may_write) {
  const Ref<SharedMapping> mapping = new SharedMapping(CurrentAddressSpace(), may_write);
  segment.Commit(mapping->AddPart(addresses, segment, offset, nullptr).offsets(), Contents::kZeros);
  return mapping;
}

long SharedMapping::OfFile(Range addresses, const FileView::Source& source, bool writable,
                           Range moving, Ref<Backing>& backing) {
  const Ref<SharedMapping> mapping = new SharedMapping(CurrentAddressSpace(), source.may_write);
  mapping->writable_ = writable;
  for (Range rest = addresses; !rest.empty();) {
    FileView::Source next = source;
    next.offset += static_cast<int64_t>(rest.begin - addresses.begin);
    RETURN_IF_ERROR(mapping->AddFilePart(rest, next, moving));
  }
  if (source.may_write) mapping->GrantWriting(*source.inode);
  if (writable) RETURN_IF_ERROR(mapping->AllowWrites());
  backing = mapping;
  return 0;
}

// Whether the beginning of `addresses` should be mapped from this view, which has the offset.
bool SharedMapping::CanUse(const FileView& view, int64_t offset, Range addresses,
                           Range moving) const {
  Segment& segment = *view.pages().segment;
  const Range offsets = OffsetsIn(view, offset, addresses.size());
  if (HasElsewhere(space_, segment, offsets, moving)) return false;
  return writable_ || view.tracks_stores() || view.backed() <= kLargestMovedView ||
         PresentAddress(segment, offsets.begin) == addresses.begin;
}

// Maps the beginning of `rest`, from a view that exists if possible, and removes it from `rest`.
long SharedMapping::AddFilePart(Range& rest, const FileView::Source& source, Range moving) {
  size_t size = rest.size();
  // All processes choose the oldest view, so that they get the same memory.
  FileView* oldest = nullptr;
  const MappedFile* const file = MappedFile::Find(*source.inode);
  for (const FileViews& views : file != nullptr ? file->shared_views() : std::span<FileViews>()) {
    for (FileView& view : views.In(source.offset, source.offset + static_cast<int64_t>(size))) {
      if (view.begin_offset() > source.offset) {
        size = static_cast<size_t>(view.begin_offset() - source.offset);
        break;
      }
      if ((oldest == nullptr || view.IsOlderThan(*oldest)) &&
          CanUse(view, source.offset, rest, moving)) {
        oldest = &view;
      }
    }
  }
  if (oldest != nullptr) {
    const Range offsets = OffsetsIn(*oldest, source.offset, rest.size());
    const Range addresses = {rest.begin, rest.begin + offsets.size()};
    rest.begin = AddPart(addresses, *oldest->pages().segment, offsets.begin, oldest).end;
    return 0;
  }
  Part& part =
      AddPart({rest.begin, rest.begin + size}, *MakeRef<Segment>(Segment::Kind::kFile), 0, nullptr);
  Ref<Backing> view;
  RETURN_IF_ERROR(FileView::Create(source, {part.segment.get(), 0}, size, false, view));
  part.view = static_cast<FileView*>(view.get());
  rest.begin = part.end;
  return 0;
}

UserAddress SharedMapping::PresentAddress(Segment& segment, size_t offset) {
  const Instance* const instance = CurrentAddressSpace().residence().instance;
  const Segment::Location location = segment.Locate(offset);
  if (location.instance == instance) return location.address;
  for (const Extent& extent : segment.ExtentsIn({offset, offset + 1})) {
    if (extent.residence.instance == instance) return extent.AddressOf(offset);
  }
  return 0;
}

UserAddress SharedMapping::PresentAddress(MappedFile& file, int64_t offset) {
  for (const FileViews& views : file.shared_views()) {
    for (const FileView& view : views.In(offset, offset + 1)) {
      const auto at = static_cast<size_t>(offset - view.begin_offset());
      if (const UserAddress address = PresentAddress(*view.pages().segment, at)) return address;
    }
  }
  return 0;
}

SharedMapping* SharedMapping::At(UserAddress address) {
  for (const Region& region : RegionsIn(address, address + 1)) {
    if (region.shared) return static_cast<SharedMapping*>(region.backing.get());
  }
  return nullptr;
}

Ref<Backing> SharedMapping::Duplicate(AddressSpace& space, Range addresses) const {
  const Ref<SharedMapping> copy = new SharedMapping(space, may_write_);
  copy->writable_ = writable_;
  for (const Part* const part : parts_) {
    const Range common = Intersect(*part, addresses);
    if (common.empty()) continue;
    copy->AddPart(common, *part->segment, part->OffsetOf(common.begin), part->view.get());
  }
  return copy;
}

// The address may also be the end of the mapping.
SharedMapping::Origin SharedMapping::OriginOf(UserAddress address) const {
  const auto is_before = [&](const Part* part) { return part->end <= address; };
  const Part& part = **std::partition_point(parts_.begin(), parts_.end() - 1, is_before);
  if (!part.view) return {nullptr, part.segment.get(), part.OffsetOf(address)};
  return {&part.view->file(), nullptr,
          static_cast<uint64_t>(part.view->begin_offset()) + part.OffsetOf(address)};
}

Ref<Backing> SharedMapping::Split(UserAddress address) {
  const Ref<Backing> upper = Duplicate(space_, {address, UINTPTR_MAX});
  for (; parts_.back()->begin >= address; parts_.pop_back()) delete parts_.back();
  parts_.back()->CutAt(address);
  return upper;
}

bool SharedMapping::IsContinuedBy(const Backing& next) const {
  const UserAddress address = parts_.back()->end;
  return OriginOf(address) == static_cast<const SharedMapping&>(next).OriginOf(address);
}

long SharedMapping::MapAgain(UserAddress from, size_t leaving, UserAddress to, size_t size,
                             Ref<Backing>& backing) {
  const Origin origin = OriginOf(from);
  const Range moving = {from, from + leaving};
  if (origin.file != nullptr) {
    const FileView::Source source = {parts_.front()->view->source().inode,
                                     static_cast<int64_t>(origin.offset), true, may_write_};
    return OfFile({to, to + size}, source, writable_, moving, backing);
  }
  const auto offset = static_cast<size_t>(origin.offset);
  if (offset + size < offset ||
      HasElsewhere(space_, *origin.segment, {offset, offset + size}, moving)) {
    return -ENOMEM;
  }
  backing = OfSegment({to, to + size}, *origin.segment, offset, may_write_);
  return 0;
}

void SharedMapping::GrantWriting(Inode& inode) {
  may_write_ = true;
  for (const Part* const part : parts_) {
    if (part->view) part->view->GrantWriting(inode);
  }
}

long SharedMapping::AllowWrites() {
  if (!may_write_) return -EACCES;
  for (const Part* const part : parts_) {
    if (part->view) RETURN_IF_ERROR(part->view->AllowWrites());
  }
  writable_ = true;
  return 0;
}

long SharedMapping::Flush(UserAddress begin, UserAddress end) {
  for (const Part* const part : parts_) {
    const Range common = Intersect(*part, {begin, end});
    if (!part->view || common.empty()) continue;
    RETURN_IF_ERROR(part->view->Flush(part->OffsetOf(common.begin), part->OffsetOf(common.end)));
  }
  return 0;
}

long SharedMapping::Sync(UserAddress begin, UserAddress end) {
  const Part& first = *parts_.front();
  return first.view ? first.view->Sync(first.OffsetOf(begin), first.OffsetOf(end)) : 0;
}

// Only private mappings are reloaded.
long SharedMapping::Reload(UserAddress /*begin*/, UserAddress /*end*/) { return 0; }

UserAddress SharedMapping::BackedEnd() const {
  for (const Part* const part : parts_) {
    if (!part->view || part->view->BackedEnd() >= part->offsets().end) continue;
    return part->AddressOf(std::max(part->view->BackedEnd(), part->offset));
  }
  return parts_.back()->end;
}

}  // namespace kernel
