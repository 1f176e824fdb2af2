/* Adds FD_COPY of the BSDs to musl's <sys/select.h>. */
#include_next <sys/select.h>

#ifndef BACKTAB_SYS_SELECT_H
#define BACKTAB_SYS_SELECT_H

#define FD_COPY(from, to) ((void)(*(to) = *(from)))

#endif
