// glibc's additions to <assert.h>. This is C and C++.
#define NDEBUG
#include <assert.h>
#include <errno.h>

__BEGIN_DECLS
#ifdef __cplusplus
void __assert_perror_fail(int, const char *, unsigned, const char *) noexcept;
#endif
__END_DECLS

static void Disabled(void) { assert_perror(undeclared); }

#undef NDEBUG
#include <assert.h>

int main(int argc, char **argv) {
  Disabled();
  assert_perror(0);
  if (argc > 1) __assert(argv[1], __ASSERT_FUNCTION, 7);
#line 42 "lock.c"
  assert_perror(ENOENT);
}
