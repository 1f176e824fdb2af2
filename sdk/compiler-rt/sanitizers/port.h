// Comes before each source of the sanitizers. It selects Emscripten's port of LLVM's code, and
// replaces what that takes from Emscripten's headers.

#ifndef BACKTAB_COMPILER_RT_SANITIZERS_PORT_H_
#define BACKTAB_COMPILER_RT_SANITIZERS_PORT_H_

#undef __linux__
#define __EMSCRIPTEN__ 1
#define __EMSCRIPTEN_PTHREADS__ 1
#define _LARGEFILE64_SOURCE 1

// clang-format off
#define ASAN_DEFAULT_OPTIONS detect_leaks=0 quarantine_size_mb=16 \
  detect_stack_use_after_return=1 max_uar_stack_size_log=16
// clang-format on

// Linux's numbers.
#define __WASI_ERRNO_NOMEM 12
#define __WASI_ERRNO_BUSY 16
#define __WASI_ERRNO_INVAL 22
#define __WASI_ERRNO_RANGE 34
#define __WASI_ERRNO_NAMETOOLONG 36
#define __WASI_ERRNO_NOSYS 38

#define __builtin_return_address(level) __sanitizer_return_address()

extern "C" {
void* __sanitizer_return_address();
char* _emscripten_sanitizer_get_option(const char* name);
bool _emscripten_sanitizer_use_colors();
inline unsigned long emscripten_get_heap_size() { return __builtin_wasm_memory_size(0) << 16; }
void* emscripten_builtin_memset(void* to, int byte, unsigned long size) asm("memset");
void* emscripten_builtin_memcpy(void* to, const void* from, unsigned long size) asm("memcpy");
void* emscripten_builtin_memmove(void* to, const void* from, unsigned long size) asm("memmove");
extern unsigned long __asan_shadow_memory_dynamic_address;
}

// Emscripten has the shadow at address 0, where our programs have their stack; see shadow.cc.
#define ASAN_MAPPING_EMSCRIPTEN_H
#define kLowShadowBeg __asan_shadow_memory_dynamic_address
#define kLowShadowEnd (kLowShadowBeg + kShadowSize - 1)
#define MEM_TO_SHADOW(address) (((address) >> ASAN_SHADOW_SCALE) + kLowShadowBeg)
#define SHADOW_TO_MEM(address) (((address) - kLowShadowBeg) << ASAN_SHADOW_SCALE)

namespace __asan {

inline constexpr unsigned long kShadowSize = 1UL << 29;
// Addresses below this count as null pointers.
inline constexpr unsigned long kLowMemBeg = 4096;
inline constexpr unsigned long kLowMemEnd = ~0UL;
inline constexpr unsigned long kHighMemBeg = 0, kHighShadowBeg = 0, kHighShadowEnd = 0,
                               kMidShadowBeg = 0, kMidShadowEnd = 0, kShadowGapBeg = 0,
                               kShadowGapEnd = 0, kShadowGap2Beg = 0, kShadowGap2End = 0,
                               kShadowGap3Beg = 0, kShadowGap3End = 0;

inline bool AddrIsInLowShadow(unsigned long at) { return at - kLowShadowBeg < kShadowSize; }
inline bool AddrIsInLowMem(unsigned long at) { return at >= kLowMemBeg; }
inline bool AddrIsInMidMem(unsigned long) { return false; }
inline bool AddrIsInMidShadow(unsigned long) { return false; }
inline bool AddrIsInHighMem(unsigned long) { return false; }
inline bool AddrIsInHighShadow(unsigned long) { return false; }
inline bool AddrIsInShadowGap(unsigned long) { return false; }

}  // namespace __asan

#endif  // BACKTAB_COMPILER_RT_SANITIZERS_PORT_H_
