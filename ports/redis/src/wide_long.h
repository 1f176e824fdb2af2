// Comes before two files of Lua that keep numbers in a `long`, and gives that type 64 bits there.
// They are those of `tonumber` with a base, and of `struct`. Neither passes a `long` to other
// files.
#include <assert.h>
#include <ctype.h>
#include <limits.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define long long long
#define strtoul strtoull
