// The parallel algorithms of <numeric>.
#pragma once

#include <bits/parallel_overload.h>

#if _LIBCPP_STD_VER >= 17
#include <bits/gcd.h>
#endif

_LIBCPP_PUSH_MACROS
#include <__undef_macros>

_LIBCPP_BEGIN_NAMESPACE_STD

_BACKTAB_PARALLEL(adjacent_difference)
_BACKTAB_PARALLEL(exclusive_scan)
_BACKTAB_PARALLEL(inclusive_scan)
_BACKTAB_PARALLEL(reduce)
_BACKTAB_PARALLEL(transform_exclusive_scan)
_BACKTAB_PARALLEL(transform_inclusive_scan)
_BACKTAB_PARALLEL(transform_reduce)

_LIBCPP_END_NAMESPACE_STD

_LIBCPP_POP_MACROS
