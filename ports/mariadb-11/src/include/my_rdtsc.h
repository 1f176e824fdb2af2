// WebAssembly has no cycle counter, and clang's function for it returns 0, so ANALYZE would show no
// times. This selects the server's own fallback, which counts microseconds.
#pragma once

#include_next <my_rdtsc.h>

#undef MY_TIMER_ROUTINE_CYCLES
#define MY_TIMER_ROUTINE_CYCLES 0
