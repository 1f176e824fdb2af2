// For -fcoroutines before C++20, where no comparison follows from another.
#pragma once

#if _LIBCPP_STD_VER >= 14 && _LIBCPP_STD_VER < 20 && !__is_identifier(co_await)
_LIBCPP_BEGIN_NAMESPACE_STD

constexpr bool operator!=(coroutine_handle<> __one, coroutine_handle<> __other) noexcept {
  return __one.address() != __other.address();
}

constexpr bool operator<(coroutine_handle<> __one, coroutine_handle<> __other) noexcept {
  return __one.address() < __other.address();
}

_LIBCPP_END_NAMESPACE_STD
#endif
