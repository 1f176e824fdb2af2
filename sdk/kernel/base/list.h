// An intrusive doubly linked list: adding and removing allocate nothing and take constant time.
// The list owns nothing. An element leaves its list when it is destroyed.

#ifndef BACKTAB_KERNEL_BASE_LIST_H_
#define BACKTAB_KERNEL_BASE_LIST_H_

namespace kernel {

template <typename T, typename Tag>
class List;

// The base of a list's elements. A class that is in several lists has one base per `Tag`.
template <typename Tag = void>
class ListNode {
 public:
  constexpr ListNode() = default;
  ListNode(const ListNode&) = delete;
  ListNode& operator=(const ListNode&) = delete;
  ~ListNode() { Unlink(); }

  bool linked() const { return next_ != nullptr; }

  // Does nothing if the element is in no list.
  constexpr void Unlink() {
    if (next_ == nullptr) return;
    previous_->next_ = next_;
    next_->previous_ = previous_;
    previous_ = next_ = nullptr;
  }

 private:
  template <typename T, typename>
  friend class List;

  ListNode* previous_ = nullptr;
  ListNode* next_ = nullptr;
};

template <typename T, typename Tag = void>
class List {
  using Node = ListNode<Tag>;

 public:
  // The current element may be removed during iteration; its successor may not.
  class Iterator {
   public:
    explicit Iterator(Node* node) : node_(node), next_(node->next_) {}
    T& operator*() const { return *static_cast<T*>(node_); }
    void operator++() { *this = Iterator(next_); }
    bool operator!=(const Iterator& other) const { return node_ != other.node_; }

   private:
    Node* node_;
    Node* next_;
  };

  constexpr List() { head_.previous_ = head_.next_ = &head_; }
  ~List() {
    while (!empty()) PopFront();
  }

  bool empty() const { return head_.next_ == &head_; }
  Iterator begin() { return Iterator(head_.next_); }
  Iterator end() { return Iterator(&head_); }

  // Null if the list is empty.
  T* front() { return empty() ? nullptr : static_cast<T*>(head_.next_); }
  T* back() { return empty() ? nullptr : static_cast<T*>(head_.previous_); }

  // These move an element that is in a list already.
  constexpr void PushBack(T& element) { InsertBefore(&head_, element); }
  void PushFront(T& element) {
    if (front() != &element) InsertBefore(head_.next_, element);
  }

  T* PopFront() {
    T* const first = front();
    if (first != nullptr) head_.next_->Unlink();
    return first;
  }

 private:
  static constexpr void InsertBefore(Node* successor, Node& node) {
    node.Unlink();
    node.next_ = successor;
    node.previous_ = successor->previous_;
    node.previous_->next_ = &node;
    successor->previous_ = &node;
  }

  Node head_;
};

}  // namespace kernel

#endif  // BACKTAB_KERNEL_BASE_LIST_H_
