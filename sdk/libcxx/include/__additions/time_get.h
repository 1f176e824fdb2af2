// What depends on more than one conversion of a time format. libc++ alone treats each by itself.
#pragma once

#include <__additions/behavior.h>

_LIBCPP_BEGIN_NAMESPACE_STD

// Watches the conversions of one call of time_get::get, and completes the date when that ends.
class __time_fields {
 public:
  explicit __time_fields(tm* __time);
  __time_fields(const __time_fields&) = delete;
  __time_fields& operator=(const __time_fields&) = delete;
  ~__time_fields();

  template <class _Char, class _Iterator>
  void __before(char __conversion, _Iterator& __b, _Iterator __e, const ctype<_Char>& __type) {
    const bool __is_day = __conversion == 'd' || __conversion == 'e';
    if (__is_day && __b != __e && __type.is(ctype_base::space, *__b)) ++__b;
    __prepare(__conversion);
  }

  template <class _Char, class _Iterator>
  void __after(char __conversion, _Iterator& __b, _Iterator __e, const ctype<_Char>& __type,
               ios_base::iostate& __state) {
    // libc++ refuses these conversions without reading anything, but a derived facet may have them.
    const bool __is_zone = __conversion == 'Z';
    const bool __is_number = __conversion == 'C' || __conversion == 'U' || __conversion == 'W';
    if (__state != ios_base::failbit || !(__is_zone || __is_number)) {
      __record(__conversion, __state);
      return;
    }
    char __text[5] = {};
    char __next;
    for (char* __end = __text;; ++__b) {
      if (__b == __e) __state |= ios_base::eofbit;
      __next = __state & ios_base::eofbit ? '\0' : __type.narrow(*__b, 0);
      if (!__takes(__is_zone, __text, __next)) break;
      *__end++ = __next;
    }
    if (__is_zone ? __is_known_zone(__text, __next) : __record_number(__conversion, __text)) {
      __state &= ~ios_base::failbit;
    }
  }

 private:
  static bool __takes(bool __is_zone, const char* __text, char __next);
  static bool __is_known_zone(const char* __name, char __next);
  int* __probed_field(char __conversion) const;
  void __prepare(char __conversion);
  void __record(char __conversion, ios_base::iostate& __state);
  bool __record_number(char __conversion, const char* __digits);
  void __complete_date();

  tm* __tm_;
  int __saved_ = 0;
  // Each is -1 until a conversion has read it.
  int __century_ = -1, __week_ = -1, __weekday_ = -1, __year_day_ = -1;
  int __hour12_ = -1, __half_day_ = -1;
  int __first_weekday_ = 0;
  bool __has_date_ = false, __has_month_ = false, __has_day_ = false;
  bool __has_short_year_ = false, __has_full_year_ = false;
};

_LIBCPP_END_NAMESPACE_STD
