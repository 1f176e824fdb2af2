#include "fs/devices.h"

#include <algorithm>

#include "fs/memory_inode.h"
#include "fs/path_file.h"
#include "fs/synthetic.h"
#include "host/random.h"

namespace kernel {
namespace {

constexpr uint64_t kDirectoryNumber = 2;

// Linux's minor numbers under the major number 1.
enum class Device : uint8_t { kNull = 3, kZero = 5, kFull = 7, kRandom = 8, kUrandom = 9 };

constexpr struct {
  char name[8];
  Device device;
} kDevices[] = {{"null", Device::kNull},
                {"zero", Device::kZero},
                {"full", Device::kFull},
                {"random", Device::kRandom},
                {"urandom", Device::kUrandom}};

class DeviceFile final : public PathFile {
 public:
  DeviceFile(Entry& entry, int flags, Device device) : PathFile(entry, flags), device_(device) {}

  long Read(IoVector& vector) override {
    while (device_ != Device::kNull && vector.remaining() > 0) {
      const long result = vector.Fill([this](Bytes to) {
        if (device_ >= Device::kRandom) {
          host::FillRandom(to);
        } else {
          std::fill(to.begin(), to.end(), 0);
        }
        return static_cast<long>(to.size());
      });
      if (result < 0) return vector.DoneOr(result);
    }
    return vector.DoneOr(0);
  }

  long Write(IoVector& vector) override {
    if (device_ == Device::kFull) return -ENOSPC;
    vector.Skip(vector.remaining());
    return vector.DoneOr(0);
  }

  long ReadAt(IoVector& vector, int64_t) override { return Read(vector); }
  long WriteAt(IoVector& vector, int64_t) override { return Write(vector); }
  int64_t Seek(int64_t, int) override { return 0; }
  bool CanPoll() const override { return device_ == Device::kRandom; }

 private:
  Device device_;
};

class DeviceInode final : public SyntheticInode {
 public:
  DeviceInode(std::string_view name, Device device)
      : SyntheticInode(S_IFCHR | 0666, SyntheticNumber(kDirectoryNumber, name),
                       0x100 | static_cast<uint8_t>(device)),
        device_(device) {}

  long Open(Entry& entry, int flags, Ref<File>& file) override {
    file = MakeRef<DeviceFile>(entry, flags, device_);
    return 0;
  }

 private:
  Device device_;
};

class DeviceDirectory final : public SyntheticInode {
 public:
  DeviceDirectory() : SyntheticInode(S_IFDIR | 0755, kDirectoryNumber) {}

  long Lookup(std::string_view name, int intent, Ref<Inode>& child) override {
    for (const auto& known : kDevices) {
      if (name != known.name) continue;
      child = MakeRef<DeviceInode>(name, known.device);
      return 0;
    }
    if (name != "shm") return MachineDevices()->Lookup(name, intent, child);
    if (!shared_memory_) shared_memory_ = NewMemoryDirectory();
    child = shared_memory_;
    return 0;
  }

  long List(Vector<DirectoryEntry>& entries) override {
    for (const auto& known : kDevices) AddEntry(entries, known.name, S_IFCHR);
    AddEntry(entries, "shm", S_IFDIR);
    return MachineDevices()->List(entries);
  }

 private:
  Ref<Inode> shared_memory_;
};

}  // namespace

Ref<Inode> NewDeviceDirectory() { return MakeRef<DeviceDirectory>(); }

}  // namespace kernel
