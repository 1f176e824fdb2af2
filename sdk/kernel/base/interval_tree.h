// An intrusive set of half-open intervals, which may overlap. Adding, removing and finding the next
// one in a range allocate nothing and take logarithmic time. The tree owns nothing, and an element
// must be removed before it is destroyed.

#ifndef BACKTAB_KERNEL_BASE_INTERVAL_TREE_H_
#define BACKTAB_KERNEL_BASE_INTERVAL_TREE_H_

#include <cstdint>

namespace kernel {

// The base of a tree's elements. The tree is a treap, in which each node knows the highest end of
// its subtree.
class IntervalNode {
 public:
  IntervalNode();
  IntervalNode(const IntervalNode&) = delete;
  IntervalNode& operator=(const IntervalNode&) = delete;

  bool IsOlderThan(const IntervalNode& other) const { return serial_ < other.serial_; }

 private:
  template <typename T>
  friend class IntervalTree;

  // These take the root of a subtree. The first three return its new root.
  static IntervalNode* Insert(IntervalNode* root, IntervalNode& node);
  static IntervalNode* Remove(IntervalNode* root, IntervalNode& node);
  static IntervalNode* Join(IntervalNode* lower, IntervalNode* upper);
  static IntervalNode* Next(IntervalNode* root, int64_t begin, int64_t end,
                            const IntervalNode* after);

  bool Precedes(const IntervalNode& other) const;
  uint64_t Priority() const;
  IntervalNode* Update();

  const uint64_t serial_;
  int64_t begin_ = 0;
  int64_t end_ = 0;
  int64_t highest_end_ = 0;
  IntervalNode* children_[2] = {};
};

template <typename T>
class IntervalTree {
 public:
  // A range for `for`, and its own iterator. The tree must not change meanwhile.
  class Matches {
   public:
    struct End {};

    Matches(IntervalNode* root, int64_t begin, int64_t end)
        : root_(begin < end ? root : nullptr), begin_(begin), end_(end) {
      ++*this;
    }

    // Null if there is none.
    T* front() const { return static_cast<T*>(node_); }

    Matches begin() const { return *this; }
    End end() const { return {}; }
    T& operator*() const { return *front(); }
    void operator++() { node_ = IntervalNode::Next(root_, begin_, end_, node_); }
    bool operator!=(End /*end*/) const { return node_ != nullptr; }

   private:
    IntervalNode* root_;
    IntervalNode* node_ = nullptr;
    int64_t begin_;
    int64_t end_;
  };

  constexpr IntervalTree() = default;
  IntervalTree(const IntervalTree&) = delete;
  IntervalTree& operator=(const IntervalTree&) = delete;

  bool empty() const { return root_ == nullptr; }

  void Insert(T& element, int64_t begin, int64_t end) {
    IntervalNode& node = element;
    node.begin_ = begin;
    node.end_ = end;
    root_ = IntervalNode::Insert(root_, node);
  }
  void Remove(T& element) { root_ = IntervalNode::Remove(root_, element); }

  // The elements that overlap the range, in the order of their beginnings. Of those that begin at
  // one place, the longest comes first.
  Matches In(int64_t begin, int64_t end) const { return {root_, begin, end}; }
  Matches All() const { return In(INT64_MIN, INT64_MAX); }

 private:
  IntervalNode* root_ = nullptr;
};

}  // namespace kernel

#endif  // BACKTAB_KERNEL_BASE_INTERVAL_TREE_H_
