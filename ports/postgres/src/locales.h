// The C library's locales, for PostgreSQL. musl accepts any name and sorts by bytes. Here a locale
// sorts and folds case as it does with glibc, by means of ICU's data, and other names do not exist.
//
// Indexes on disks depend on this order, so neither it nor the version of ICU may change.
#pragma once

// Whether this is a name for the order of bytes, such as "C" and "C.UTF-8".
bool IsByteOrderLocale(const char* name);

// Whether the data directory is from a release in which every locale sorted by bytes. Only
// PostgreSQL 15 has such directories, and defines this function.
[[gnu::weak]] bool HasOnlyByteOrder();
