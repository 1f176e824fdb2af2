/* Adds to musl's <sys/wait.h> what glibc's has. It needs no feature-test macro. */
#include <bits/whole_header.h>
#include_next <sys/wait.h>
#pragma pop_macro("_BSD_SOURCE")

#if defined(_GNU_SOURCE) || defined(_BSD_SOURCE)
#ifndef WAIT_ANY
#define WAIT_ANY (-1)
#define WAIT_MYPGRP 0
#endif
#ifndef W_EXITCODE
#define W_EXITCODE(status, signal) ((status) << 8 | (signal))
#define W_STOPCODE(signal) W_EXITCODE(signal, 0x7f)
#define WCOREFLAG 0x80
#endif
#endif
