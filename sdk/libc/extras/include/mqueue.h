/* As with glibc, the flags of mq_open come with it. */
#include <fcntl.h>
#include_next <mqueue.h>
