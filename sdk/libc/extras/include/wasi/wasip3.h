/* As in wasi-libc for WASI 0.2, the header of another version declares nothing. */
#include <wasi/version.h>
