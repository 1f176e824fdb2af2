/* clang transforms only calls of the function named setjmp, so its variants are macros. */
#include <bits/whole_header.h>
#include_next <setjmp.h>
#pragma pop_macro("_BSD_SOURCE")

#ifndef sigsetjmp
#ifdef __cplusplus
extern "C"
#endif
    struct __jmp_buf_tag*
    __prepare_sigsetjmp(jmp_buf, int);

#define sigsetjmp(buffer, save_mask) setjmp(__prepare_sigsetjmp(buffer, save_mask))
#define _setjmp(buffer) setjmp(buffer)
#endif
