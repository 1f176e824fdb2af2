// As in glibc without its library for debugging, these check and trace nothing.
#include <features.h>
#include <mcheck.h>

static int Refuse(void (*handler)(enum mcheck_status)) {
  (void)handler;
  return -1;
}

static void DoNothing(void) {}

weak_alias(Refuse, mcheck);
weak_alias(Refuse, mcheck_pedantic);
weak_alias(DoNothing, mcheck_check_all);
weak_alias(DoNothing, mtrace);
weak_alias(DoNothing, muntrace);

weak enum mcheck_status mprobe(void *block) {
  (void)block;
  return MCHECK_DISABLED;
}
