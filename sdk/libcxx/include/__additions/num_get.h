// Where a number ends in a stream. libc++ alone collects every character that some number could
// contain, and then fails for the whole of "2.5d".
#pragma once

#include <__additions/behavior.h>

_LIBCPP_BEGIN_NAMESPACE_STD

// The characters that num_get has accepted so far, without the sign.
class __number_prefix {
 public:
  __number_prefix(const char* __first, const char* __last)
      : __first_(__first != __last && (*__first == '+' || *__first == '-') ? __first + 1 : __first),
        __last_(__last) {}

  // A base of 0 means that the prefix selects it.
  bool __integer_takes(char __c, int __base) const {
    if (__lower(__c) == 'x') return __is_zero();
    if (__base != 0 || __is_hex()) return true;
    return __c <= (__first_ != __last_ && *__first_ == '0' ? '7' : '9');
  }

  bool __float_takes(char __c) const {
    if (__c <= '9') return true;
    __c = __lower(__c);
    if (__c == 'x') return __is_zero() && !__glibc_behavior;
    const char __exponent = __is_hex() ? 'p' : 'e';
    for (const char* __p = __first_; __p != __last_; ++__p) {
      if (__lower(*__p) == __exponent) return false;
    }
    return __c == __exponent ? __has_digit() : __is_hex() && __c <= 'f';
  }

  // The length of what follows the 0 if it only began like a hexadecimal float, as "0xyz" does.
  ptrdiff_t __false_hex_length() const {
    if (!__is_hex()) return 0;
    const char __c = __lower(__last_[-1]);
    return __has_digit() && __c != 'p' && __c != '+' && __c != '-' ? 0 : __last_ - __first_ - 1;
  }

 private:
  // Digits, signs and the point already have this bit.
  static char __lower(char __c) { return static_cast<char>(__c | 0x20); }
  bool __is_zero() const { return __last_ - __first_ == 1 && *__first_ == '0'; }
  bool __is_hex() const { return __last_ - __first_ > 1 && __lower(__first_[1]) == 'x'; }
  bool __has_digit() const {
    const char* __p = __is_hex() ? __first_ + 2 : __first_;
    return __p != __last_ && (*__p != '.' || __p + 1 != __last_);
  }

  const char* __first_;
  const char* __last_;
};

// Only a stream buffer can take characters back.
template <class _Iterator>
void __unread(_Iterator&, _Iterator, ptrdiff_t) {}

template <class _Char, class _Traits>
void __unread(istreambuf_iterator<_Char, _Traits>& __position,
              istreambuf_iterator<_Char, _Traits> __start, ptrdiff_t __count) {
  while (__count-- > 0) __start.__rdbuf()->sungetc();
  // At the end of the input, an iterator forgets its buffer.
  __position = __start;
}

// Leaves the 0 of "0xyz" in the text, and returns the rest to the input.
template <class _Iterator>
void __drop_false_hex(char* __text, char*& __end, _Iterator& __position, _Iterator __start) {
  const ptrdiff_t __length = __number_prefix(__text, __end).__false_hex_length();
  if (__length == 0) return;
  __end -= __length;
  *__end = '\0';
  std::__unread(__position, __start, __length);
}

// The result of a conversion that reported ERANGE. An underflow is only a loss of precision.
template <class _Float>
_Float __float_out_of_range(_Float __value, ios_base::iostate& __state) {
  if (-1 < __value && __value < 1) return __value;
  __state = ios_base::failbit;
  if (!__glibc_behavior) return __value;
  return __value < 0 ? numeric_limits<_Float>::lowest() : -numeric_limits<_Float>::lowest();
}

_LIBCPP_END_NAMESPACE_STD
