/* Linux's header defines struct iovec a second time. */
#include <sys/uio.h>

#pragma push_macro("iovec")
#define iovec __kernel_iovec
#include_next <linux/uio.h>
#pragma pop_macro("iovec")
