// Comes before Lua's string.format, and gives %d and %x 64 bits.
#define LUA_USELONGLONG
#include "luaconf.h"

// Lua casts a number with `(unsigned LUA_INTFRM_T)`. WebAssembly makes 0 of a negative one, and x86
// its two's complement, which scripts expect. A signed type in between gives that.
#undef LUA_INTFRM_T
#define LUA_INTFRM_T long long)(__int128
