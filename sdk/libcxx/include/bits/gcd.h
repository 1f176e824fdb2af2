// libstdc++'s __gcd, in place of libc++'s, which takes only unsigned numbers.
#pragma once

#include <__config>

namespace std {

template <class _Integer>
_LIBCPP_CONSTEXPR _Integer __gcd(_Integer __one, _Integer __other) {
  return __other == 0 ? __one : std::__gcd<_Integer>(__other, __one % __other);
}

}  // namespace std
