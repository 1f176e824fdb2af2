// pubsetbuf on a string buffer, after which the stream works on the caller's array.
#pragma once

#include <__additions/behavior.h>

_LIBCPP_BEGIN_NAMESPACE_STD

// A friend of basic_stringbuf.
struct __borrowed_array {
  template <class _Buffer>
  static void __use(_Buffer& __buffer, typename _Buffer::char_type* __array, streamsize __size) {
    if (__array == nullptr || __size < 0) return;
    // libstdc++ drops what there is to read.
    if (!__glibc_behavior && __buffer.gptr() != __buffer.egptr()) return;
    __buffer.__str_.clear();
    if (__size == 0) return __buffer.__init_buf_ptrs();
    __point_at(__buffer, __array, __size, 0, 0);
  }

  // 0 if the buffer works on its own string.
  template <class _Buffer>
  static ptrdiff_t __size_in(const _Buffer& __buffer) {
    const bool __writes = __buffer.pbase() != nullptr;
    const typename _Buffer::char_type* __first = __writes ? __buffer.pbase() : __buffer.eback();
    if (__first == __buffer.__str_.data()) return 0;
    return (__writes ? __buffer.epptr() : __buffer.egptr()) - __first;
  }

  // libc++ grows and moves only its own string.
  template <class _Buffer>
  static void __copy_into(_Buffer& __buffer) {
    const ptrdiff_t __size = __size_in(__buffer);
    if (__size == 0) return;
    __buffer.__str_.assign(__buffer.pbase() != nullptr ? __buffer.pbase() : __buffer.eback(),
                           __size);
    __point_at(__buffer, &__buffer.__str_[0], __size, __buffer.gptr() - __buffer.eback(),
               __buffer.pptr() - __buffer.pbase());
  }

 private:
  template <class _Buffer>
  static void __point_at(_Buffer& __buffer, typename _Buffer::char_type* __array, ptrdiff_t __size,
                         ptrdiff_t __read, ptrdiff_t __written) {
    __buffer.__hm_ = __array + __size;
    if (__buffer.__mode_ & ios_base::in) __buffer.setg(__array, __array + __read, __buffer.__hm_);
    if (__buffer.__mode_ & ios_base::out) {
      __buffer.setp(__array, __buffer.__hm_);
      __buffer.__pbump(__written);
    }
  }
};

_LIBCPP_END_NAMESPACE_STD
