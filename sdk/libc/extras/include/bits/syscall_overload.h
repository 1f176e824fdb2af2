/* syscall() for C++, which tells misc/syscall_with_longs.c what its arguments point to. For C, the
   compiler driver does that (sdk/driver/syscall_types.h). */
#ifdef __cplusplus
extern "C" {
long __variadic_syscall(long, ...) __asm__("syscall");
long __syscall_with_longs(unsigned, long, ...);
}

extern "C++" {
struct __syscall_word {
  /* Calls with a wider argument, or a pointer to a member, stay variadic. */
  template <class _Type, class = char[sizeof(_Type) <= sizeof(long) && __is_scalar(_Type) &&
                                              !__is_member_pointer(_Type)
                                          ? 1
                                          : -1]>
  __attribute__((__always_inline__)) __syscall_word(_Type __argument)
      : __value((long)__argument), __longs(0) {}

  template <class _Type, unsigned long _Size = sizeof(_Type)>
  __attribute__((__always_inline__)) __syscall_word(_Type *__argument)
      : __value((long)__argument),
        __longs(__is_same(const volatile _Type, const volatile long) ? 1
                : _Size == 8 && !__is_integral(_Type)                ? 2
                : _Size == 16 && __alignof__(_Type) == 4             ? 4
                                                                     : 0) {}

  long __value;
  unsigned __longs;
};

/* This is no template, and its condition needs a call, so that &syscall stays unambiguous. */
__attribute__((__always_inline__)) inline long syscall(
    long __number, __syscall_word __a, __syscall_word __b = 0, __syscall_word __c = 0,
    __syscall_word __d = 0, __syscall_word __e = 0, __syscall_word __f = 0,
    struct __syscall_end *__end = 0)
    __attribute__((__enable_if__(
        !__end && !(__builtin_constant_p(__number) && __IS_CLONE_SYSCALL(__number)), ""))) {
  const unsigned __longs =
      __a.__longs | __b.__longs << 4 | __c.__longs << 8 | __d.__longs << 12 | __e.__longs << 16;
  return __longs ? __syscall_with_longs(__longs, __number, __a.__value, __b.__value, __c.__value,
                                        __d.__value, __e.__value, __f.__value)
                 : __variadic_syscall(__number, __a.__value, __b.__value, __c.__value, __d.__value,
                                      __e.__value, __f.__value);
}
}
#endif
