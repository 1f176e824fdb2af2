#include "locales.h"

#include <errno.h>
#include <locale.h>
#include <strings.h>
#include <unicode/uchar.h>
#include <unicode/ucol.h>
#include <unicode/uenum.h>
#include <unicode/uloc.h>
#include <wctype.h>

#include <algorithm>
#include <string_view>
#include <utility>

extern "C" {
#include "postgres.h"

char* __real_setlocale(int category, const char* name);
locale_t __real_newlocale(int mask, const char* name, locale_t base);
wint_t __real_towlower(wint_t letter);
wint_t __real_towupper(wint_t letter);
}

namespace {

// Whether ICU knows this language and country, such as "de_DE".
bool IsKnown(std::string_view name) {
  if (std::ranges::count(name, '_') != 1 || name.size() - name.find('_') != 3) return false;
  UErrorCode status = U_ZERO_ERROR;
  UEnumeration* all = uloc_openAvailableByType(ULOC_AVAILABLE_WITH_LEGACY_ALIASES, &status);
  const char* each = nullptr;
  do {
    each = uenum_next(all, nullptr, &status);
  } while (each != nullptr && name != each);
  uenum_close(all);
  return each != nullptr;
}

// glibc has no formats for some of ICU's locales.
bool Exists(int mask, const char* name) {
  if (*name == '\0' || IsByteOrderLocale(name) || KeepsByteOrder()) return true;
  const bool needs_formats = (mask & (LC_TIME_MASK | LC_NUMERIC_MASK | LC_MONETARY_MASK)) != 0;
  // The default locale does not wait for ICU's list.
  return (IsUsEnglish(name) || IsKnown(WithoutEncoding(name))) &&
         (!needs_formats || HasFormats(name));
}

// Returns null for the order of bytes.
UCollator* OpenCollator(const char* name) {
  if (IsByteOrderLocale(name) || KeepsByteOrder()) return nullptr;
  UErrorCode status = U_ZERO_ERROR;
  UCollator* collator = ucol_open(name, &status);
  // glibc skips spaces, punctuation and symbols other than currencies, unless the rest is equal.
  ucol_setAttribute(collator, UCOL_ALTERNATE_HANDLING, UCOL_SHIFTED, &status);
  ucol_setMaxVariable(collator, UCOL_REORDER_CODE_SYMBOL, &status);
  if (U_FAILURE(status)) elog(ERROR, "could not open locale \"%s\": %s", name, u_errorName(status));
  return collator;
}

UCollator* CollatorOf(const char* name) {
  struct Entry {
    const char* name;
    UCollator* collator;
    const Entry* next;
  };
  static const Entry* opened = nullptr;
  for (const Entry* entry = opened; entry != nullptr; entry = entry->next) {
    if (entry->name == name) return entry->collator;
  }
  UCollator* collator = OpenCollator(name);
  opened = new Entry{name, collator, opened};
  return collator;
}

// Takes a character from a text, and returns its place among texts that differ only in what is
// skipped: the end, then the skipped characters, then all others.
std::pair<bool, UChar32> TakeRank(const char*& text) {
  int32_t length = 0;
  UChar32 character = 0;
  U8_NEXT_OR_FFFD(text, length, -1, character);
  text += length;
  return {(U_GET_GC_MASK(character) & (U_GC_L_MASK | U_GC_N_MASK | U_GC_SC_MASK)) != 0, character};
}

int Compare(const char* left, const char* right, const char* locale) {
  const UCollator* collator = CollatorOf(locale);
  if (collator == nullptr) return strcmp(left, right);
  UErrorCode status = U_ZERO_ERROR;
  const int order = ucol_strcollUTF8(collator, left, -1, right, -1, &status);
  if (U_FAILURE(status)) elog(ERROR, "collation failed: %s", u_errorName(status));
  if (order != 0) return order;
  for (;;) {
    const auto first = TakeRank(left);
    const auto second = TakeRank(right);
    if (first != second) return first < second ? -1 : 1;
    if (first.second == 0) return 0;
  }
}

// Turkish and Azerbaijani have an I with a dot and one without, each in both cases.
bool HasDotlessI(std::string_view name) {
  return (name.starts_with("tr_") || name.starts_with("az_")) && !KeepsByteOrder();
}

wint_t Lower(wint_t letter, const char* locale) {
  return letter == 'I' && HasDotlessI(locale) ? U'ı' : __real_towlower(letter);
}

wint_t Upper(wint_t letter, const char* locale) {
  // musl makes a capital of ß, which glibc leaves alone.
  if (letter == U'ß' && !KeepsByteOrder()) return letter;
  return letter == 'i' && HasDotlessI(locale) ? U'İ' : __real_towupper(letter);
}

}  // namespace

std::string_view WithoutEncoding(const char* name) {
  const char* dot = strchrnul(name, '.');
  const bool is_utf8 = strcasecmp(dot, ".utf8") == 0 || strcasecmp(dot, ".utf-8") == 0;
  return is_utf8 ? std::string_view(name, dot) : name;
}

bool IsByteOrderLocale(const char* name) {
  return WithoutEncoding(name) == "C" || std::string_view(name) == "POSIX";
}

extern "C" {

char* __wrap_setlocale(int category, const char* name) {
  const int mask = category == LC_ALL ? LC_ALL_MASK : 1 << category;
  return name == nullptr || Exists(mask, name) ? __real_setlocale(category, name) : nullptr;
}

locale_t __wrap_newlocale(int mask, const char* name, locale_t base) {
  if (Exists(mask, name)) return __real_newlocale(mask, name, base);
  errno = ENOENT;
  return nullptr;
}

int __wrap_strcoll(const char* left, const char* right) {
  return Compare(left, right, NameOf(LC_COLLATE));
}
int __wrap_strcoll_l(const char* left, const char* right, locale_t locale) {
  return Compare(left, right, NameOf(LC_COLLATE, locale));
}

wint_t __wrap_towlower(wint_t letter) { return Lower(letter, NameOf(LC_CTYPE)); }
wint_t __wrap_towupper(wint_t letter) { return Upper(letter, NameOf(LC_CTYPE)); }
wint_t __wrap_towlower_l(wint_t letter, locale_t locale) {
  return Lower(letter, NameOf(LC_CTYPE, locale));
}
wint_t __wrap_towupper_l(wint_t letter, locale_t locale) {
  return Upper(letter, NameOf(LC_CTYPE, locale));
}

}  // extern "C"
