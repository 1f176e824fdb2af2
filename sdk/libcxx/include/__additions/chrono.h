// Conversions between clocks.
#pragma once

#if _LIBCPP_STD_VER >= 20
_LIBCPP_BEGIN_NAMESPACE_STD

namespace chrono {

// One template stands for all of the standard's specializations. Programs may add their own.
template <class _To, class _From>
struct clock_time_conversion {
  template <class _Duration>
  auto operator()(const time_point<_From, _Duration>& __time) const
    requires is_same_v<_To, _From> ||
             (is_same_v<_To, system_clock> && requires { _From::to_sys(__time); }) ||
             (is_same_v<_From, system_clock> && requires { _To::from_sys(__time); }) ||
             (is_same_v<_To, utc_clock> && requires { _From::to_utc(__time); }) ||
             (is_same_v<_From, utc_clock> && requires { _To::from_utc(__time); })
  {
    if constexpr (is_same_v<_To, _From>) {
      return __time;
    } else if constexpr (is_same_v<_To, system_clock>) {
      return _From::to_sys(__time);
    } else if constexpr (is_same_v<_From, system_clock>) {
      return _To::from_sys(__time);
    } else if constexpr (is_same_v<_To, utc_clock>) {
      return _From::to_utc(__time);
    } else {
      return _To::from_utc(__time);
    }
  }
};

// `time | __on_clock<Clock>()` is one conversion.
template <class _To>
struct __on_clock {
  template <class _From, class _Duration>
  friend auto operator|(const time_point<_From, _Duration>& __time, __on_clock)
      -> decltype(clock_time_conversion<_To, _From>()(__time)) {
    return clock_time_conversion<_To, _From>()(__time);
  }
};

// The empty pack gives precedence to a program's own clock_cast, such as the date library's.
template <class _To, class _From, class _Duration, class... _None>
  requires(sizeof...(_None) == 0)
auto clock_cast(const time_point<_From, _Duration>& __time, _None...) {
  constexpr __on_clock<_To> __to;
  constexpr __on_clock<system_clock> __system;
  constexpr __on_clock<utc_clock> __utc;
  if constexpr (requires { __time | __to; }) {
    return __time | __to;
  } else if constexpr (requires { __time | __system | __to; }) {
    return __time | __system | __to;
  } else if constexpr (requires { __time | __utc | __to; }) {
    return __time | __utc | __to;
  } else if constexpr (requires { __time | __system | __utc | __to; }) {
    return __time | __system | __utc | __to;
  } else {
    return __time | __utc | __system | __to;
  }
}

}  // namespace chrono

_LIBCPP_END_NAMESPACE_STD
#endif
