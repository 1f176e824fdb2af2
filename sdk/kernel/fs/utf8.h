// WASI's paths are strings, and a host traps on one that is not UTF-8.

#ifndef BACKTAB_KERNEL_FS_UTF8_H_
#define BACKTAB_KERNEL_FS_UTF8_H_

#include <string_view>

#include "base/containers.h"

namespace kernel {

bool IsUtf8(std::string_view text);

// In a directory of the host, a byte that is not part of a character travels as the private-use
// character U+10FE00 plus the byte, and so does each byte of such a character.
// shim/src/nodejs/host-directory/escapes.ts is the other end.
String EscapeBytes(std::string_view bytes);
String UnescapeBytes(std::string_view text);

}  // namespace kernel

#endif  // BACKTAB_KERNEL_FS_UTF8_H_
