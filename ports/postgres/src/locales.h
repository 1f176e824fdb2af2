// The C library's locales, for PostgreSQL. musl accepts any name and sorts by bytes. Here a locale
// sorts and folds case as it does with glibc, by means of ICU's data, and other names do not exist.
//
// Indexes on disks depend on this order, so neither it nor the version of ICU may change.
#pragma once

#include <langinfo.h>
#include <locale.h>

#include <string_view>

// The C library keeps each name at one address for ever.
inline const char* NameOf(int category) { return nl_langinfo(NL_LOCALE_NAME(category)); }
inline const char* NameOf(int category, locale_t locale) {
  return nl_langinfo_l(NL_LOCALE_NAME(category), locale);
}

// Removes the suffix for UTF-8, and no other.
std::string_view WithoutEncoding(const char* name);

inline bool IsUsEnglish(const char* name) { return WithoutEncoding(name) == "en_US"; }

// Whether a locale has formats of its own for money, numbers and dates.
bool HasFormats(const char* name);

// Whether this is a name for the order of bytes, such as "C" and "C.UTF-8".
bool IsByteOrderLocale(const char* name);

// Whether the data directory is from a release in which every locale sorted by bytes. Only
// PostgreSQL 15 has such directories, and defines this function.
[[gnu::weak]] bool HasOnlyByteOrder();

inline bool KeepsByteOrder() { return HasOnlyByteOrder != nullptr && HasOnlyByteOrder(); }
