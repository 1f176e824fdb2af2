// Calls each parallel algorithm, and prints its result and its effects.
#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <exception>
#include <functional>
#include <memory>
#include <numeric>
#include <type_traits>
#include <utility>

// A library's header may use a policy that is declared later.
template <typename Policy>
void Sort(Policy policy, int* first, int* last) {
  std::sort(policy, first, last, std::greater<>());
}

#include <execution>

namespace {

static_assert(__cpp_lib_execution >= 201603 && __cpp_lib_parallel_algorithm >= 201603);
static_assert(std::is_execution_policy<std::execution::unsequenced_policy>::value);

// Unsorted numbers, sorted ones, and room for output.
constexpr int kInitial[24] = {3, 4, 4, 1, 5, 2, 1, 2, 3, 3, 5, 8};
int numbers[24];
int* const in = numbers;
int* const sorted = numbers + 6;
int* const out = numbers + 12;

void Show(long value) { std::printf(" %ld", value); }
void Show(const int* place) { Show(place - numbers); }
void Show(std::pair<int*, int*> places) { Show(places.first), Show(places.second); }

template <typename Call>
void Report(const char* name, Call call) {
  std::copy_n(kInitial, 24, numbers);
  std::printf("%s", name);
  if constexpr (std::is_void_v<decltype(call())>) {
    call();
  } else {
    Show(call());
  }
  std::printf(":");
  for (const int number : numbers) Show(number);
  std::puts("");
}

bool IsOdd(int number) { return number % 2 != 0; }
void Double(int& number) { number *= 2; }
int Seven() { return 7; }

}  // namespace

#define CALL(name, ...) Report(#name, [] { return std::name(std::execution::par, __VA_ARGS__); })

int main() {
  CALL(adjacent_find, in, in + 6);
  CALL(destroy, in, in + 6);
  CALL(is_heap, in, in + 6);
  CALL(is_heap_until, in, in + 6);
  CALL(is_sorted, in, in + 6);
  CALL(is_sorted_until, in, in + 6);
  CALL(max_element, in, in + 6);
  CALL(min_element, in, in + 6);
  CALL(minmax_element, in, in + 6);
  CALL(reduce, in, in + 6);
  CALL(reverse, in, in + 6);
  CALL(sort, in, in + 6);
  CALL(stable_sort, in, in + 6);
  CALL(uninitialized_default_construct, in, in + 6);
  CALL(uninitialized_value_construct, in, in + 6);
  CALL(unique, in, in + 6);
  CALL(all_of, in, in + 6, IsOdd);
  CALL(any_of, in, in + 6, IsOdd);
  CALL(count_if, in, in + 6, IsOdd);
  CALL(find_if, in, in + 6, IsOdd);
  CALL(find_if_not, in, in + 6, IsOdd);
  CALL(is_partitioned, in, in + 6, IsOdd);
  CALL(none_of, in, in + 6, IsOdd);
  CALL(partition, in, in + 6, IsOdd);
  CALL(remove_if, in, in + 6, IsOdd);
  CALL(stable_partition, in, in + 6, IsOdd);
  CALL(adjacent_difference, in, in + 6, out);
  CALL(copy, in, in + 6, out);
  CALL(equal, in, in + 6, out);
  CALL(inclusive_scan, in, in + 6, out);
  CALL(mismatch, in, in + 6, out);
  CALL(move, in, in + 6, out);
  CALL(reverse_copy, in, in + 6, out);
  CALL(swap_ranges, in, in + 6, out);
  CALL(uninitialized_copy, in, in + 6, out);
  CALL(uninitialized_move, in, in + 6, out);
  CALL(unique_copy, in, in + 6, out);
  CALL(count, in, in + 6, 4);
  CALL(fill, in, in + 6, 4);
  CALL(find, in, in + 6, 4);
  CALL(reduce, in, in + 6, 4);
  CALL(remove, in, in + 6, 4);
  CALL(uninitialized_fill, in, in + 6, 4);
  CALL(copy_if, in, in + 6, out, IsOdd);
  CALL(remove_copy_if, in, in + 6, out, IsOdd);
  CALL(transform, in, in + 6, out, IsOdd);
  CALL(copy_n, in, 3, out);
  CALL(uninitialized_copy_n, in, 3, out);
  CALL(fill_n, in, 3, 9);
  CALL(uninitialized_fill_n, in, 3, 9);
  CALL(destroy_n, in, 3);
  CALL(uninitialized_default_construct_n, in, 3);
  CALL(uninitialized_value_construct_n, in, 3);
  CALL(equal, sorted, sorted + 4, sorted + 3, sorted + 6);
  CALL(find_end, sorted, sorted + 4, sorted + 3, sorted + 6);
  CALL(find_first_of, sorted, sorted + 4, sorted + 3, sorted + 6);
  CALL(includes, sorted, sorted + 4, sorted + 3, sorted + 6);
  CALL(lexicographical_compare, sorted, sorted + 4, sorted + 3, sorted + 6);
  CALL(search, sorted, sorted + 4, sorted + 3, sorted + 6);
  CALL(merge, sorted, sorted + 4, sorted + 3, sorted + 6, out);
  CALL(set_difference, sorted, sorted + 4, sorted + 3, sorted + 6, out);
  CALL(set_intersection, sorted, sorted + 4, sorted + 3, sorted + 6, out);
  CALL(set_symmetric_difference, sorted, sorted + 4, sorted + 3, sorted + 6, out);
  CALL(set_union, sorted, sorted + 4, sorted + 3, sorted + 6, out);
  CALL(inplace_merge, in + 2, in + 3, in + 4);
  CALL(nth_element, in + 2, in + 3, in + 4);
  CALL(partial_sort, in + 2, in + 3, in + 4);
  CALL(rotate, in + 2, in + 3, in + 4);
  CALL(exclusive_scan, in, in + 6, out, 4);
  CALL(remove_copy, in, in + 6, out, 4);
  CALL(replace, in, in + 6, 2, 4);
  CALL(search_n, in, in + 6, 2, 4);
  CALL(for_each, in, in + 6, Double);
  CALL(for_each_n, in, 3, Double);
  CALL(generate, in, in + 6, Seven);
  CALL(generate_n, in, 3, Seven);
  CALL(partial_sort_copy, in, in + 6, out, out + 3);
  CALL(partition_copy, in, in + 6, out, out + 6, IsOdd);
  CALL(replace_copy, in, in + 6, out, 4, 9);
  CALL(replace_copy_if, in, in + 6, out, IsOdd, 9);
  CALL(replace_if, in, in + 6, IsOdd, 9);
  CALL(rotate_copy, in, in + 2, in + 6, out);
  CALL(transform, in, in + 6, sorted, out, std::plus<>());
  CALL(transform_exclusive_scan, in, in + 6, out, 1, std::plus<>(), std::negate<>());
  CALL(transform_inclusive_scan, in, in + 6, out, std::plus<>(), std::negate<>());
  CALL(transform_reduce, in, in + 6, sorted, 1);
  CALL(transform_reduce, in, in + 6, 1, std::plus<>(), std::negate<>());
  // libstdc++ returns only one of the two iterators.
  Report("uninitialized_move_n",
         [] { std::uninitialized_move_n(std::execution::seq, in, 3, out); });
  Report("a copied policy", [] { Sort(std::execution::par_unseq, in, in + 6); });
  std::set_terminate([] {
    std::puts("terminated");
    std::exit(0);
  });
  try {
    std::for_each(std::execution::par, in, in + 6, [](int number) { throw number; });
  } catch (int) {
    return 1;
  }
}
