// FrozenKey: one key as it was when a snapshot began, to be written in parts while commands change
// it. The value is not copied. The frozen key reads the live value, skips what was added since, and
// keeps what commands remove or overwrite before it has been written.
#ifndef RAFT_WASM_REDIS_FROZEN_KEY_H_
#define RAFT_WASM_REDIS_FROZEN_KEY_H_

#include <cstddef>
#include <cstdint>
#include <list>
#include <map>
#include <string>
#include <string_view>

#include "raft-wasm/redis/garbage.h"
#include "raft-wasm/redis/snapshot.h"
#include "raft-wasm/redis/value.h"

namespace redis {

// The memory that is in use only for a snapshot.
struct Retained {
  uint64_t bytes = 0;
  // What was allocated for it since the saver looked last.
  uint64_t allocated = 0;
};

class FrozenKey {
 public:
  // The entry is borrowed until Own or MoveTo, the others for good.
  FrozenKey(const KeyEntry& entry, Epoch epoch, Retained* retained, Garbage* garbage);
  ~FrozenKey();
  FrozenKey(const FrozenKey&) = delete;
  FrozenKey& operator=(const FrozenKey&) = delete;

  // Writes the next part. True if it was the last.
  bool Write(PartWriter* part);

  // The key that has the value now; null after Own.
  const KeyEntry* entry() const { return entry_; }
  // The value has been renamed.
  void MoveTo(const KeyEntry& entry) { entry_ = &entry; }
  // Takes the value, which the database needs no longer.
  void Own(Value value);

  // These bytes of the string are about to be overwritten.
  void BeforeOverwrite(size_t offset, size_t size);
  // Whether the element has yet to be written.
  bool Needs(const Element& element) const { return element.epoch != epoch_; }
  // The text of such an element, for another list.
  std::string Copy(const Element& element);
  // These remove items from the live value, which the caller passes.
  void Erase(Fields* fields, Fields::const_iterator field);
  // Returns the bytes that the elements counted for.
  uint64_t Erase(List* list, List::const_iterator first, List::const_iterator last);

 private:
  using Elements = std::list<Element>;

  const Value& value() const { return entry_ == nullptr ? owned_ : entry_->second.value; }
  void Hold(uint64_t bytes);
  void Allocate(uint64_t bytes);
  void Release(uint64_t bytes);
  // Each writes or skips at most one item.
  void WritePage(PartWriter* part);
  void WriteField(PartWriter* part);
  void WriteElement(PartWriter* part);

  const Epoch epoch_;
  Retained* const retained_;
  Garbage* const garbage_;
  // This key's share of retained_->bytes.
  uint64_t held_ = 0;
  const KeyEntry* entry_;
  Value owned_;
  // The encoding of all that comes before the bytes, fields or elements. Empty once it is written.
  std::string head_;
  // How many bytes, fields or elements there were, and how many are written.
  size_t size_ = 0;
  size_t written_ = 0;

  // Of a string: the pages that were overwritten, by their number.
  std::map<size_t, std::string> pages_;

  // Of a hash: the next live field, and the fields that were removed or replaced.
  Fields::const_iterator next_field_;
  Fields removed_fields_;
  bool name_is_written_ = false;

  // Of a list: the next live element, and the removed elements by the live one that they precede;
  // null stands for the end.
  List::const_iterator next_element_;
  std::map<const Element*, Elements> removed_elements_;
};

}  // namespace redis

#endif  // RAFT_WASM_REDIS_FROZEN_KEY_H_
