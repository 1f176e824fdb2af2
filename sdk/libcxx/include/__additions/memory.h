// The parallel algorithms of <memory>.
#pragma once

#include <bits/parallel_overload.h>

_LIBCPP_PUSH_MACROS
#include <__undef_macros>

_LIBCPP_BEGIN_NAMESPACE_STD

_BACKTAB_PARALLEL(destroy)
_BACKTAB_PARALLEL(destroy_n)
_BACKTAB_PARALLEL(uninitialized_copy)
_BACKTAB_PARALLEL(uninitialized_copy_n)
_BACKTAB_PARALLEL(uninitialized_default_construct)
_BACKTAB_PARALLEL(uninitialized_default_construct_n)
_BACKTAB_PARALLEL(uninitialized_fill)
_BACKTAB_PARALLEL(uninitialized_fill_n)
_BACKTAB_PARALLEL(uninitialized_move)
_BACKTAB_PARALLEL(uninitialized_move_n)
_BACKTAB_PARALLEL(uninitialized_value_construct)
_BACKTAB_PARALLEL(uninitialized_value_construct_n)

_LIBCPP_END_NAMESPACE_STD

_LIBCPP_POP_MACROS
