// A process of the unit tests: an address space with a main stack, in which system calls are made.

#ifndef BACKTAB_KERNEL_SHARED_TESTING_PROCESS_H_
#define BACKTAB_KERNEL_SHARED_TESTING_PROCESS_H_

#include <fcntl.h>
#include <sys/mman.h>

#include <algorithm>
#include <cstring>
#include <memory>
#include <utility>
#include <vector>

#include "base/check.h"
#include "fd/table.h"
#include "fs/entry.h"
#include "fs/regular_file.h"
#include "gate/card_table.h"
#include "shared/testing/instances.h"
#include "testing/calls.h"

DECLARE_CALL(close);
DECLARE_CALL(madvise);
DECLARE_CALL(mmap2);
DECLARE_CALL(mremap);
DECLARE_CALL(munmap);
DECLARE_CALL(pread64);
DECLARE_CALL(pwrite64);

namespace kernel::fake {

// A file in memory whose size never changes.
class FixedFile final : public Inode {
 public:
  explicit FixedFile(size_t size) : Inode(S_IFREG), bytes_(size) {}

  long Stat(Status& status) override {
    status.mode = S_IFREG;
    status.device = kMemoryDevice;
    status.inode = reinterpret_cast<uintptr_t>(this);
    status.size = static_cast<int64_t>(bytes_.size());
    return 0;
  }
  long Read(Bytes to, int64_t offset, MayUnlock /*may_unlock*/) override {
    std::copy_n(bytes_.begin() + static_cast<ptrdiff_t>(offset), to.size(), to.begin());
    return static_cast<long>(to.size());
  }
  long Write(ConstBytes from, int64_t offset, MayUnlock /*may_unlock*/) override {
    std::copy(from.begin(), from.end(), bytes_.begin() + static_cast<ptrdiff_t>(offset));
    return static_cast<long>(from.size());
  }

 private:
  std::vector<uint8_t> bytes_;
};

class Process {
 public:
  // These return null where the address space is.
  static std::unique_ptr<Process> Execute(Image& image) {
    return Adopt(AddressSpace::Create(image), kStackTop - 1000);
  }
  std::unique_ptr<Process> Fork() { return Adopt(space_->Fork(), stack.pointer); }

  AddressSpace& space() const { return *space_; }

  // Lets it run, as after a system call.
  Process& Run() {
    state.current = space_.get();
    KERNEL_CHECK(space_->Activate());
    return *this;
  }

  template <typename... Arguments>
  long Call(long (*call)(long, long, long, long, long, long), Arguments... arguments) {
    Run();
    return kernel::Call(call, arguments...);
  }

  UserAddress Map(size_t size, int flags, int descriptor = -1, size_t first_page = 0,
                  UserAddress address = 0, int protection = PROT_READ | PROT_WRITE) {
    const long result = Call(__kernel_mmap2, address, size, protection,
                             flags | (descriptor < 0 ? MAP_ANONYMOUS : 0), descriptor, first_page);
    return result < 0 ? 0 : static_cast<UserAddress>(result);
  }

  // All processes of the tests have the same descriptors.
  static int NewFile(size_t size) {
    const Ref<Inode> inode = MakeRef<FixedFile>(size);
    const Ref<File> file = NewRegularFile(*MakeRef<Entry>(nullptr, "", inode), O_RDWR);
    return static_cast<int>(Descriptors().Add(file, false));
  }

  // As the program's own instructions, which the kernel does not see.
  uint32_t Load(UserAddress address) {
    uint32_t value = 0;
    std::memcpy(&value, Memory(Run().space_->instance()) + address, sizeof value);
    return value;
  }
  void Store(UserAddress address, uint32_t value) {
    uint8_t* const memory = Memory(Run().space_->instance());
    std::memcpy(memory + address, &value, sizeof value);
    if (space_->image().id() != kImageWithBarriers) return;
    // A barrier may also mark the card before.
    const bool fits = address % kCardSize + sizeof value <= kCardSize;
    memory[kCardTable + address / kCardSize - (fits ? value % 2 : 0)] = 1;
  }

 private:
  static std::unique_ptr<Process> Adopt(Ref<AddressSpace> space, UserAddress stack_pointer) {
    if (!space) return nullptr;
    auto process = std::make_unique<Process>();
    process->stack.top = kStackTop;
    process->stack.pointer = stack_pointer;
    space->AddStack(process->stack);
    process->space_ = std::move(space);
    return process;
  }

  Ref<AddressSpace> space_;

 public:
  AddressSpace::Stack stack;
};

}  // namespace kernel::fake

#endif  // BACKTAB_KERNEL_SHARED_TESTING_PROCESS_H_
