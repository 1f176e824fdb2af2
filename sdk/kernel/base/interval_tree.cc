#include "base/interval_tree.h"

#include <algorithm>
#include <utility>

namespace kernel {
namespace {

constinit uint64_t last_serial = 0;

}  // namespace

IntervalNode::IntervalNode() : serial_(++last_serial) {}

bool IntervalNode::Precedes(const IntervalNode& other) const {
  if (begin_ != other.begin_) return begin_ < other.begin_;
  return end_ != other.end_ ? end_ > other.end_ : IsOlderThan(other);
}

// A hash, so that the order of insertion does not unbalance the tree.
uint64_t IntervalNode::Priority() const {
  constexpr uint64_t kGoldenRatio = 0x9e3779b97f4a7c15;
  const uint64_t product = serial_ * kGoldenRatio;
  return (product ^ (product >> 32)) * kGoldenRatio;
}

IntervalNode* IntervalNode::Update() {
  highest_end_ = end_;
  for (const IntervalNode* const child : children_) {
    if (child != nullptr) highest_end_ = std::max(highest_end_, child->highest_end_);
  }
  return this;
}

IntervalNode* IntervalNode::Insert(IntervalNode* root, IntervalNode& node) {
  if (root == nullptr) return node.Update();
  const int side = root->Precedes(node) ? 1 : 0;
  IntervalNode* const child = root->children_[side] = Insert(root->children_[side], node);
  if (child->Priority() <= root->Priority()) return root->Update();
  root->children_[side] = child->children_[1 - side];
  child->children_[1 - side] = root->Update();
  return child->Update();
}

IntervalNode* IntervalNode::Remove(IntervalNode* root, IntervalNode& node) {
  if (root == &node) {
    return Join(std::exchange(node.children_[0], nullptr),
                std::exchange(node.children_[1], nullptr));
  }
  IntervalNode*& child = root->children_[root->Precedes(node) ? 1 : 0];
  child = Remove(child, node);
  return root->Update();
}

IntervalNode* IntervalNode::Join(IntervalNode* lower, IntervalNode* upper) {
  if (lower == nullptr || upper == nullptr) return lower != nullptr ? lower : upper;
  if (lower->Priority() > upper->Priority()) {
    lower->children_[1] = Join(lower->children_[1], upper);
    return lower->Update();
  }
  upper->children_[0] = Join(lower, upper->children_[0]);
  return upper->Update();
}

IntervalNode* IntervalNode::Next(IntervalNode* root, int64_t begin, int64_t end,
                                 const IntervalNode* after) {
  for (; root != nullptr && root->highest_end_ > begin; root = root->children_[1]) {
    if (after != nullptr && !after->Precedes(*root)) continue;
    if (IntervalNode* const found = Next(root->children_[0], begin, end, after)) return found;
    if (root->begin_ >= end) break;
    if (root->end_ > begin) return root;
  }
  return nullptr;
}

}  // namespace kernel
