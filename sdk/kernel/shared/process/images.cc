#include "shared/process/images.h"

#include <algorithm>
#include <cerrno>

#include "host/clock.h"
#include "host/instances.h"
#include "system_call.h"
#include "wait/scheduler.h"

namespace kernel {
namespace {

constexpr size_t kMostCached = 32;
constexpr uint64_t kLargestProgram = 1 << 30;

// File times advance in steps, so a file that has just changed may change again unnoticed.
constexpr Nanoseconds kSettlingTime = 20 * kMillisecond;

struct Version {
  FileId file;
  uint64_t size;
  Nanoseconds modified;
  Nanoseconds changed;

  bool operator==(const Version&) const = default;
};

struct Cached {
  Version version;
  Ref<Image> image;
};

// The one that was used last is at the end.
constinit Vector<Cached> cache;
// Lets processes that start the same program together compile it once.
constinit Mutex loading;

bool FindCached(const Version& version, Ref<Image>& image) {
  const auto found = std::ranges::find(cache, version, &Cached::version);
  if (found == cache.end()) return false;
  image = found->image;
  std::rotate(found, found + 1, cache.end());
  return true;
}

long Load(Inode& file, size_t size, Ref<Image>& image) {
  const Buffer contents(size);
  if (!contents) return -ENOMEM;
  const long count = file.Read(contents.bytes(), 0, MayUnlock::kYes);
  RETURN_IF_ERROR(count);
  host::ImageId id = 0;
  {
    const Unlocked unlocked;
    id = host::LoadImage(contents.bytes().first(count));
  }
  if (id < 0) return -ENOEXEC;
  image = MakeRef<Image>(id);
  return 0;
}

}  // namespace

Image& FirstImage() {
  static constinit Ref<Image> first;
  if (!first) first = MakeRef<Image>(host::kFirstImage);
  return *first;
}

long ImageOf(Inode& file, const Status& status, Ref<Image>& image) {
  if (status.size > kLargestProgram) return -ENOEXEC;
  const Version version = {file.id(), status.size, ToNanoseconds(status.modified),
                           ToNanoseconds(status.changed)};
  if (FindCached(version, image)) return 0;
  const MutexLock lock(loading);
  if (FindCached(version, image)) return 0;
  const bool has_settled = host::WallClock() - version.changed > kSettlingTime;
  RETURN_IF_ERROR(Load(file, static_cast<size_t>(status.size), image));
  if (!has_settled) return 0;
  std::erase_if(cache, [&](const Cached& cached) { return cached.version.file == version.file; });
  if (cache.size() == kMostCached) cache.erase(cache.begin());
  cache.push_back({version, image});
  return 0;
}

}  // namespace kernel
