// The execution policies. As in libstdc++, they can be constructed and copied, and C++17 has unseq.
#pragma once

#if _LIBCPP_STD_VER >= 17
_LIBCPP_BEGIN_NAMESPACE_STD

namespace execution {

class sequenced_policy {};
class parallel_policy {};
class parallel_unsequenced_policy {};
class unsequenced_policy {};

inline constexpr sequenced_policy seq;
inline constexpr parallel_policy par;
inline constexpr parallel_unsequenced_policy par_unseq;
inline constexpr unsequenced_policy unseq;

}  // namespace execution

#pragma clang diagnostic push
#pragma clang diagnostic ignored "-Winvalid-specialization"
template <>
inline constexpr bool is_execution_policy_v<execution::sequenced_policy> = true;
template <>
inline constexpr bool is_execution_policy_v<execution::parallel_policy> = true;
template <>
inline constexpr bool is_execution_policy_v<execution::parallel_unsequenced_policy> = true;
template <>
inline constexpr bool is_execution_policy_v<execution::unsequenced_policy> = true;
#pragma clang diagnostic pop

template <class _Type>
struct is_execution_policy : bool_constant<is_execution_policy_v<_Type>> {};

_LIBCPP_END_NAMESPACE_STD
#endif
