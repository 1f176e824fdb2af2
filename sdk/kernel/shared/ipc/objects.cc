#include "shared/ipc/objects.h"

#include "base/time.h"
#include "host/clock.h"
#include "process/identity.h"

namespace kernel::ipc {
namespace {

// An identifier is an index and a sequence number, so that a stale one finds nothing.
constexpr int kIndexBits = 15;
constexpr int kIndexMask = (1 << kIndexBits) - 1;

constexpr uint32_t kModeBits = 0777;

}  // namespace

Time Time::Now() {
  const auto seconds = static_cast<uint64_t>(host::WallClock() / kSecond);
  return {static_cast<uint32_t>(seconds), static_cast<uint32_t>(seconds >> 32)};
}

// The caller is the creator, so the owner's bits count.
long Object::Check(uint32_t needed) const {
  const uint32_t bits = (needed >> 6 | needed >> 3 | needed) & 7;
  return (bits & ~(permissions.mode >> 6)) == 0 ? 0 : -EACCES;
}

long Object::SetPermissions(const Permissions& wanted) {
  if (wanted.user == UINT32_MAX || wanted.group == UINT32_MAX) return -EINVAL;
  permissions.user = wanted.user;
  permissions.group = wanted.group;
  permissions.mode = (permissions.mode & ~kModeBits) | (wanted.mode & kModeBits);
  changed = Time::Now();
  return 0;
}

void Object::DropKey() {
  permissions.key = kPrivateKey;
  by_key.Unlink();
}

long Table::Add(Object& object, int key, int flags) {
  if (count_ == limit_) return -ENOSPC;
  const size_t index = objects_.Add(&object);
  if (key != kPrivateKey) keys_.Insert(object, object.by_key, key);
  ++count_;
  const uint32_t mode = static_cast<uint32_t>(flags) & kModeBits;
  object.permissions = {key, kUserId, kGroupId, kUserId, kGroupId, mode, sequence_, {}};
  object.changed = Time::Now();
  object.id = sequence_++ << kIndexBits | static_cast<int>(index);
  return object.id;
}

Object* Table::AtIndex(int index) const {
  const auto slot = static_cast<size_t>(index & kIndexMask);
  return index >= 0 && slot < objects_.slots().size() ? objects_.slots()[slot].get() : nullptr;
}

Object* Table::Find(int id) const {
  Object* const object = AtIndex(id);
  return object != nullptr && object->id == id ? object : nullptr;
}

void Table::Remove(Object& object) {
  object.removed = true;
  --count_;
  object.DropKey();
  objects_.Take(static_cast<size_t>(object.id & kIndexMask));
}

}  // namespace kernel::ipc
