// The contents of memory, card by card, as a persistent radix tree in swap space.
//
// Trees share their nodes and cards until one of them changes. Copying a range therefore takes
// constant time, and comparing two copies takes time by their difference. Zeros take no space.

#ifndef BACKTAB_KERNEL_SHARED_MM_CARD_TREE_H_
#define BACKTAB_KERNEL_SHARED_MM_CARD_TREE_H_

#include <cstddef>
#include <cstdint>

#include "base/ref.h"
#include "shared/mm/range_map.h"

namespace kernel {

// Ranges are those of card numbers. A card's bytes are null if they are all zero.
class CardTree final : public RefCounted {
 public:
  struct Node;

  class Observer {
   public:
    // Called in the order of the cards.
    virtual void Changed(size_t card, const uint8_t* bytes) = 0;

   protected:
    ~Observer() = default;
  };

  CardTree() = default;
  ~CardTree() override;

  const uint8_t* Find(size_t card) const;

  // The card's bytes, which the caller may change; null if it has none or another tree has them
  // too.
  uint8_t* FindUnshared(size_t card);

  // Returns false, and changes nothing, when there is no swap space.
  bool Store(size_t card, const uint8_t* bytes);

  // Takes the range from another tree. The observer, if any, learns of the cards that the two have
  // not shared.
  void Assign(Range cards, const CardTree& source, Observer* observer);

  // Makes both trees share the cards of the range that have equal bytes. No contents change.
  void ShareEqualCards(Range cards, CardTree& other);

 private:
  Node* root_ = nullptr;
};

}  // namespace kernel

#endif  // BACKTAB_KERNEL_SHARED_MM_CARD_TREE_H_
