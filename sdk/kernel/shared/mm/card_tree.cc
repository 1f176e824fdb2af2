#include "shared/mm/card_tree.h"

#include <algorithm>
#include <cstring>
#include <functional>
#include <new>
#include <utility>

#include "base/list.h"
#include "gate/card_table.h"
#include "mm/pages.h"
#include "mm/sparse.h"
#include "shared/mm/swap.h"
#include "shared/mm/wide_scans.h"

namespace kernel {

// A Card at height 0, and a Branch above. Only a node with one reference may change.
struct CardTree::Node {
  uint32_t references = 1;
};

namespace {

using Node = CardTree::Node;

constexpr int kBitsPerLevel = 4;
constexpr size_t kChildren = 1 << kBitsPerLevel;
constexpr int kRootHeight = 6;
static_assert(kRootHeight * kBitsPerLevel + kSmallCards.bits >= 32);

struct Branch : Node, Allocated {
  Node* children[kChildren] = {};
};

struct Slab;

struct Card : Node {
  union {
    Slab* slab;       // while in use
    Card* next_free;  // while free
  };
  uint8_t bytes[kCardSize];
};

// The heap would round a card up by half, and never give its memory back.
struct Slab : Allocated, ListNode<> {
  static constexpr size_t kCards = (16 * kPageSize - 2 * kCacheLine) / sizeof(Card);

  Ref<SwapBlock> block;
  Card* free = nullptr;
  size_t used = 0;
};

constinit List<Slab> slabs_with_room;

Card* NewCard() {
  if (slabs_with_room.empty()) {
    Ref<SwapBlock> block = SwapBlock::Create(Slab::kCards * sizeof(Card), 0);
    if (!block) return nullptr;
    slabs_with_room.PushBack(*new Slab);
    slabs_with_room.front()->block = std::move(block);
  }
  Slab& slab = *slabs_with_room.front();
  void* place = slab.block->data() + slab.used * sizeof(Card);
  if (slab.free != nullptr) place = std::exchange(slab.free, slab.free->next_free);
  if (++slab.used == Slab::kCards) slab.Unlink();
  Card* const card = new (place) Card;
  card->slab = &slab;
  return card;
}

void DeleteCard(Card& card) {
  Slab& slab = *card.slab;
  card.next_free = std::exchange(slab.free, &card);
  if (--slab.used == 0) {
    delete &slab;
  } else if (!slab.linked()) {
    slabs_with_room.PushBack(slab);
  }
}

Node* Retain(Node* node) {
  if (node != nullptr) ++node->references;
  return node;
}

void Drop(Node* node, int height) {
  if (node == nullptr || --node->references > 0) return;
  if (height == 0) return DeleteCard(*static_cast<Card*>(node));
  auto* const branch = static_cast<Branch*>(node);
  for (Node* const child : branch->children) {
    if (child != nullptr) Drop(child, height - 1);
  }
  delete branch;
}

constexpr size_t CardsAt(int height) { return size_t{1} << (height * kBitsPerLevel); }

size_t IndexOf(size_t card, int height) {
  return (card >> ((height - 1) * kBitsPerLevel)) % kChildren;
}

Node* ChildOf(const Node* node, size_t index) {
  return node != nullptr ? static_cast<const Branch*>(node)->children[index] : nullptr;
}

const auto& ChildrenOf(const Node* branch) {
  static constinit const Branch kEmpty;
  return (branch != nullptr ? *static_cast<const Branch*>(branch) : kEmpty).children;
}

const uint8_t* BytesOf(const Node* card) {
  return card != nullptr ? static_cast<const Card*>(card)->bytes : nullptr;
}

// Replaces a branch that is missing or shared by one that may change.
Branch& Unshare(Node*& node) {
  if (node == nullptr) {
    node = new Branch;
  } else if (node->references > 1) {
    auto* const copy = new Branch;
    for (size_t i = 0; i < kChildren; ++i) copy->children[i] = Retain(ChildOf(node, i));
    --node->references;
    node = copy;
  }
  return *static_cast<Branch*>(node);
}

// For two different nodes whose cards begin with `first`.
void Report(const Node* before, const Node* after, int height, size_t first,
            CardTree::Observer& observer) {
  if (height == 0) return observer.Changed(first, BytesOf(after));
  const auto& old_children = ChildrenOf(before);
  const auto& new_children = ChildrenOf(after);
  // So that the misses of the CPU's cache overlap.
  for (size_t i = 0; height > 1 && i < kChildren; ++i) {
    const volatile Node* const child = new_children[i];
    if (child != nullptr && child != old_children[i]) static_cast<void>(child->references);
  }
  for (size_t i = 0; i < kChildren; ++i) {
    if (old_children[i] == new_children[i]) continue;
    Report(old_children[i], new_children[i], height - 1, first + i * CardsAt(height - 1), observer);
  }
}

// For branches. `cards` lies within them, and is not empty.
void AssignPart(Node*& node, Node* source, int height, Range cards, CardTree::Observer* observer) {
  if (node == source) return;
  auto& children = Unshare(node).children;
  const auto& wanted = ChildrenOf(source);
  const size_t step = CardsAt(height - 1);
  size_t first = cards.begin - cards.begin % step;
  for (size_t i = IndexOf(first, height); first < cards.end; ++i, first += step) {
    if (children[i] == wanted[i]) continue;
    if (first < cards.begin || first + step > cards.end) {
      AssignPart(children[i], wanted[i], height - 1, Intersect(cards, {first, first + step}),
                 observer);
      continue;
    }
    if (observer != nullptr) Report(children[i], wanted[i], height - 1, first, *observer);
    Drop(std::exchange(children[i], Retain(wanted[i])), height - 1);
  }
  if (std::all_of(children, children + kChildren, [](Node* child) { return child == nullptr; })) {
    Drop(std::exchange(node, nullptr), height);
  }
}

// For two nodes whose cards begin with `first`. Returns whether they are one node now. Branches
// that are shared may change here, because their contents stay the same.
bool Merge(Node*& one, Node*& other, int height, size_t first, Range cards) {
  if (one == other) return true;
  if (one == nullptr || other == nullptr) return false;
  if (Intersect({first, first + CardsAt(height)}, cards).empty()) return false;
  bool are_equal = height > 0 || AreEqualCards(BytesOf(one), BytesOf(other));
  for (size_t i = 0; height > 0 && i < kChildren; ++i) {
    are_equal &=
        Merge(static_cast<Branch*>(one)->children[i], static_cast<Branch*>(other)->children[i],
              height - 1, first + i * CardsAt(height - 1), cards);
  }
  if (!are_equal) return false;
  // Any order that all pairs of trees agree on leads many trees to the same node.
  const bool keeps_one = std::less<>()(one, other);
  Drop(std::exchange(keeps_one ? other : one, Retain(keeps_one ? one : other)), height);
  return true;
}

}  // namespace

CardTree::~CardTree() { Drop(root_, kRootHeight); }

const uint8_t* CardTree::Find(size_t card) const {
  const Node* node = root_;
  for (int height = kRootHeight; height > 0; --height) node = ChildOf(node, IndexOf(card, height));
  return BytesOf(node);
}

uint8_t* CardTree::FindUnshared(size_t card) {
  Node* node = root_;
  for (int height = kRootHeight; node != nullptr && node->references == 1; --height) {
    if (height == 0) return static_cast<Card*>(node)->bytes;
    node = ChildOf(node, IndexOf(card, height));
  }
  return nullptr;
}

bool CardTree::Store(size_t card, const uint8_t* bytes) {
  // A mark covers more than has changed, and what has not changed stays shared.
  const uint8_t* const before = Find(card);
  if (before != nullptr ? AreEqualCards(bytes, before) : IsZero({bytes, kCardSize})) return true;
  Node** node = &root_;
  for (int height = kRootHeight; height > 0; --height) {
    node = &Unshare(*node).children[IndexOf(card, height)];
  }
  if (*node == nullptr || (*node)->references > 1) {
    Card* const own = NewCard();
    if (own == nullptr) return false;
    Drop(std::exchange(*node, own), 0);
  }
  std::memcpy(static_cast<Card*>(*node)->bytes, bytes, kCardSize);
  return true;
}

void CardTree::Assign(Range cards, const CardTree& source, Observer* observer) {
  if (!cards.empty()) AssignPart(root_, source.root_, kRootHeight, cards, observer);
}

void CardTree::ShareEqualCards(Range cards, CardTree& other) {
  Merge(root_, other.root_, kRootHeight, 0, cards);
}

}  // namespace kernel
