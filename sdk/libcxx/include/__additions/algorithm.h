// The parallel algorithms of <algorithm>.
#pragma once

#include <bits/parallel_overload.h>

_LIBCPP_PUSH_MACROS
#include <__undef_macros>

_LIBCPP_BEGIN_NAMESPACE_STD

_BACKTAB_PARALLEL(adjacent_find)
_BACKTAB_PARALLEL(all_of)
_BACKTAB_PARALLEL(any_of)
_BACKTAB_PARALLEL(copy)
_BACKTAB_PARALLEL(copy_if)
_BACKTAB_PARALLEL(copy_n)
_BACKTAB_PARALLEL(count)
_BACKTAB_PARALLEL(count_if)
_BACKTAB_PARALLEL(equal)
_BACKTAB_PARALLEL(fill)
_BACKTAB_PARALLEL(fill_n)
_BACKTAB_PARALLEL(find)
_BACKTAB_PARALLEL(find_end)
_BACKTAB_PARALLEL(find_first_of)
_BACKTAB_PARALLEL(find_if)
_BACKTAB_PARALLEL(find_if_not)
_BACKTAB_PARALLEL(for_each_n)
_BACKTAB_PARALLEL(generate)
_BACKTAB_PARALLEL(generate_n)
_BACKTAB_PARALLEL(includes)
_BACKTAB_PARALLEL(inplace_merge)
_BACKTAB_PARALLEL(is_heap)
_BACKTAB_PARALLEL(is_heap_until)
_BACKTAB_PARALLEL(is_partitioned)
_BACKTAB_PARALLEL(is_sorted)
_BACKTAB_PARALLEL(is_sorted_until)
_BACKTAB_PARALLEL(lexicographical_compare)
_BACKTAB_PARALLEL(max_element)
_BACKTAB_PARALLEL(merge)
_BACKTAB_PARALLEL(min_element)
_BACKTAB_PARALLEL(minmax_element)
_BACKTAB_PARALLEL(mismatch)
_BACKTAB_PARALLEL(move)
_BACKTAB_PARALLEL(none_of)
_BACKTAB_PARALLEL(nth_element)
_BACKTAB_PARALLEL(partial_sort)
_BACKTAB_PARALLEL(partial_sort_copy)
_BACKTAB_PARALLEL(partition)
_BACKTAB_PARALLEL(partition_copy)
_BACKTAB_PARALLEL(remove)
_BACKTAB_PARALLEL(remove_copy)
_BACKTAB_PARALLEL(remove_copy_if)
_BACKTAB_PARALLEL(remove_if)
_BACKTAB_PARALLEL(replace)
_BACKTAB_PARALLEL(replace_copy)
_BACKTAB_PARALLEL(replace_copy_if)
_BACKTAB_PARALLEL(replace_if)
_BACKTAB_PARALLEL(reverse)
_BACKTAB_PARALLEL(reverse_copy)
_BACKTAB_PARALLEL(rotate)
_BACKTAB_PARALLEL(rotate_copy)
_BACKTAB_PARALLEL(search)
_BACKTAB_PARALLEL(search_n)
_BACKTAB_PARALLEL(set_difference)
_BACKTAB_PARALLEL(set_intersection)
_BACKTAB_PARALLEL(set_symmetric_difference)
_BACKTAB_PARALLEL(set_union)
_BACKTAB_PARALLEL(sort)
_BACKTAB_PARALLEL(stable_partition)
_BACKTAB_PARALLEL(stable_sort)
_BACKTAB_PARALLEL(swap_ranges)
_BACKTAB_PARALLEL(transform)
_BACKTAB_PARALLEL(unique)
_BACKTAB_PARALLEL(unique_copy)
_BACKTAB_PARALLEL_OVERLOAD(for_each, void)
#if _LIBCPP_STD_VER >= 20
_BACKTAB_PARALLEL(shift_left)
_BACKTAB_PARALLEL(shift_right)
#endif

_LIBCPP_END_NAMESPACE_STD

_LIBCPP_POP_MACROS
