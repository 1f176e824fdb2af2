// The name of a std::locale.
#pragma once

#include <__additions/behavior.h>

#include <cstdlib>
#include <initializer_list>
#include <string>

_LIBCPP_BEGIN_NAMESPACE_STD

// By default the empty name stays: locale::global passes it to setlocale, where it selects UTF-8.
inline string __locale_name(string __name) {
  if (!__glibc_behavior) return __name;
  for (const char* __variable : {"LC_ALL", "LC_CTYPE", "LANG"}) {
    const char* __value = getenv(__variable);
    if (__name.empty() && __value != nullptr) __name = __value;
  }
  return __name.empty() || __name == "POSIX" ? "C" : __name;
}

_LIBCPP_END_NAMESPACE_STD
