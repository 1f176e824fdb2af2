// The overloads of an algorithm that take an execution policy. Threads take turns, so each calls
// the serial algorithm. They replace libc++'s experimental ones, which cover a third of the names.
#pragma once

#include <__config>

#if _LIBCPP_STD_VER >= 17
#include <__type_traits/enable_if.h>
#include <__type_traits/is_execution_policy.h>
#include <__type_traits/remove_cvref.h>

// With a policy, an exception that leaves an algorithm calls std::terminate.
#define _BACKTAB_PARALLEL_OVERLOAD(name, conversion)                                       \
  template <class _Policy, class _First, class... _Rest,                                   \
            enable_if_t<is_execution_policy_v<__remove_cvref_t<_Policy>>, int> = 0>        \
  _LIBCPP_HIDE_FROM_ABI auto name(_Policy&&, _First __first, _Rest&&... __rest) noexcept { \
    return conversion(std::name(__first, static_cast<_Rest&&>(__rest)...));                \
  }
#else
#define _BACKTAB_PARALLEL_OVERLOAD(name, conversion)
#endif

#define _BACKTAB_PARALLEL(name) _BACKTAB_PARALLEL_OVERLOAD(name, )
