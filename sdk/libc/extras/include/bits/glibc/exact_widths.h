#ifndef BACKTAB_OWN_EXACT_WIDTHS
#ifndef INT8_WIDTH
#define INT8_WIDTH 8
#endif
#ifndef UINT8_WIDTH
#define UINT8_WIDTH 8
#endif
#ifndef INT16_WIDTH
#define INT16_WIDTH 16
#endif
#ifndef UINT16_WIDTH
#define UINT16_WIDTH 16
#endif
#ifndef INT32_WIDTH
#define INT32_WIDTH 32
#endif
#ifndef UINT32_WIDTH
#define UINT32_WIDTH 32
#endif
#ifndef INT64_WIDTH
#define INT64_WIDTH 64
#endif
#ifndef UINT64_WIDTH
#define UINT64_WIDTH 64
#endif
#ifndef INT_LEAST8_WIDTH
#define INT_LEAST8_WIDTH 8
#endif
#ifndef UINT_LEAST8_WIDTH
#define UINT_LEAST8_WIDTH 8
#endif
#ifndef INT_LEAST16_WIDTH
#define INT_LEAST16_WIDTH 16
#endif
#ifndef UINT_LEAST16_WIDTH
#define UINT_LEAST16_WIDTH 16
#endif
#ifndef INT_LEAST32_WIDTH
#define INT_LEAST32_WIDTH 32
#endif
#ifndef UINT_LEAST32_WIDTH
#define UINT_LEAST32_WIDTH 32
#endif
#ifndef INT_LEAST64_WIDTH
#define INT_LEAST64_WIDTH 64
#endif
#ifndef UINT_LEAST64_WIDTH
#define UINT_LEAST64_WIDTH 64
#endif
#ifndef INT_FAST8_WIDTH
#define INT_FAST8_WIDTH 8
#endif
#ifndef UINT_FAST8_WIDTH
#define UINT_FAST8_WIDTH 8
#endif
#ifndef INT_FAST16_WIDTH
#define INT_FAST16_WIDTH 32
#endif
#ifndef UINT_FAST16_WIDTH
#define UINT_FAST16_WIDTH 32
#endif
#ifndef INT_FAST32_WIDTH
#define INT_FAST32_WIDTH 32
#endif
#ifndef UINT_FAST32_WIDTH
#define UINT_FAST32_WIDTH 32
#endif
#ifndef INT_FAST64_WIDTH
#define INT_FAST64_WIDTH 64
#endif
#ifndef UINT_FAST64_WIDTH
#define UINT_FAST64_WIDTH 64
#endif
#ifndef INTPTR_WIDTH
#define INTPTR_WIDTH 32
#endif
#ifndef UINTPTR_WIDTH
#define UINTPTR_WIDTH 32
#endif
#ifndef PTRDIFF_WIDTH
#define PTRDIFF_WIDTH 32
#endif
#ifndef SIG_ATOMIC_WIDTH
#define SIG_ATOMIC_WIDTH 32
#endif
#ifndef SIZE_WIDTH
#define SIZE_WIDTH 32
#endif
#ifndef WCHAR_WIDTH
#define WCHAR_WIDTH 32
#endif
#ifndef WINT_WIDTH
#define WINT_WIDTH 32
#endif
#ifndef INTMAX_WIDTH
#define INTMAX_WIDTH 64
#endif
#ifndef UINTMAX_WIDTH
#define UINTMAX_WIDTH 64
#endif
#endif
