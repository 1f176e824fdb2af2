// What System V's shared memory, semaphores and message queues have in common: keys, identifiers
// and permissions. All processes belong to one user.

#ifndef BACKTAB_KERNEL_SHARED_IPC_OBJECTS_H_
#define BACKTAB_KERNEL_SHARED_IPC_OBJECTS_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "base/hash_index.h"
#include "base/ref.h"
#include "base/slot_table.h"
#include "base/user_memory.h"

namespace kernel::ipc {

// Linux's values.
inline constexpr int kPrivateKey = 0;
inline constexpr int kCreate = 01000;
inline constexpr int kExclusive = 02000;
inline constexpr int kNoWait = 04000;
enum Command : int { kRemove = 0, kSet = 1, kStat = 2, kInfo = 3 };

// The permissions that an operation needs.
inline constexpr uint32_t kRead = 0400;
inline constexpr uint32_t kWrite = 0200;

// Linux's struct ipc64_perm.
struct Permissions {
  int32_t key;
  uint32_t user;
  uint32_t group;
  uint32_t creator_user;
  uint32_t creator_group;
  uint32_t mode;
  uint32_t sequence;
  uint32_t unused[2];
};

// Seconds of the wall clock, as Linux's structures have them on a 32-bit machine.
struct Time {
  static Time Now();

  uint32_t low = 0;
  uint32_t high = 0;
};

class Object : public RefCounted {
 public:
  // Returns 0 or -EACCES.
  long Check(uint32_t needed) const;

  // For IPC_SET.
  long SetPermissions(const Permissions& wanted);

  // From then on, the `get` calls do not find the object.
  void DropKey();

  int id = -1;
  Permissions permissions{};
  Time changed;
  // Whether it has left its table. Those who wait for it then fail with EIDRM.
  bool removed = false;
  HashLink by_key;
};

class Table {
 public:
  constexpr explicit Table(size_t limit) : limit_(limit) {}

  // The `get` calls. `fits` tells whether an object that exists is large enough. `create` sets a
  // Ref<Object> and returns 0, or returns a negative errno.
  template <typename Fits, typename Create>
  long Get(int key, int flags, Fits fits, Create create) {
    if (const Object* const found = keys_.Find(key).front()) {
      if ((flags & kCreate) != 0 && (flags & kExclusive) != 0) return -EEXIST;
      if (!fits(*found)) return -EINVAL;
      const long error = found->Check(static_cast<uint32_t>(flags));
      return error < 0 ? error : found->id;
    }
    if (key != kPrivateKey && (flags & kCreate) == 0) return -ENOENT;
    Ref<Object> object;
    const long error = create(object);
    return error < 0 ? error : Add(*object, key, flags);
  }

  // These return null if there is none.
  Object* Find(int id) const;
  Object* AtIndex(int index) const;

  void Remove(Object& object);

  size_t limit() const { return limit_; }
  size_t count() const { return count_; }
  // What the `INFO` commands return.
  long highest_index() const {
    return std::max(static_cast<long>(objects_.slots().size()) - 1, 0L);
  }

  template <typename T, typename Visit>
  void ForEach(Visit visit) const {
    for (const Ref<Object>& slot : objects_.slots()) {
      if (slot) visit(static_cast<T&>(*slot));
    }
  }

 private:
  long Add(Object& object, int key, int flags);

  const size_t limit_;
  size_t count_ = 0;
  uint16_t sequence_ = 0;
  SlotTable<Ref<Object>> objects_;
  // Without the private objects.
  HashIndex<Object> keys_;
};

}  // namespace kernel::ipc

#endif  // BACKTAB_KERNEL_SHARED_IPC_OBJECTS_H_
