#ifndef BACKTAB_LIBC_PRINTF_WIDE_H_
#define BACKTAB_LIBC_PRINTF_WIDE_H_

#include <stdio_impl.h>
#include <wchar.h>

// Writes the fields that consist of ASCII to `file` as bytes, and all other characters with `put`.
hidden int __print_wide(FILE *file, wint_t (*put)(wchar_t, FILE *), const wchar_t *format,
                        va_list list);

#endif  // BACKTAB_LIBC_PRINTF_WIDE_H_
