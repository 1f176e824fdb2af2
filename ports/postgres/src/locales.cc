#include "locales.h"

#include <errno.h>
#include <langinfo.h>
#include <locale.h>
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
lconv* __real_localeconv();
wint_t __real_towlower(wint_t letter);
wint_t __real_towupper(wint_t letter);
}

namespace {

constexpr std::string_view kEncodings[] = {".UTF-8", ".utf8", ".utf-8", ".UTF8"};

std::string_view WithoutEncoding(std::string_view name) {
  for (const std::string_view encoding : kEncodings) {
    if (name.ends_with(encoding)) return name.substr(0, name.size() - encoding.size());
  }
  return name;
}

bool IsUsEnglish(const char* name) { return WithoutEncoding(name) == "en_US"; }

bool KeepsByteOrder() { return HasOnlyByteOrder != nullptr && HasOnlyByteOrder(); }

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

// Dates, numbers and money have formats only for C and en_US.
bool Exists(int mask, const char* name) {
  if (*name == '\0' || IsByteOrderLocale(name) || IsUsEnglish(name) || KeepsByteOrder())
    return true;
  const bool needs_formats = (mask & (LC_TIME_MASK | LC_NUMERIC_MASK | LC_MONETARY_MASK)) != 0;
  return !needs_formats && IsKnown(WithoutEncoding(name));
}

// The C library keeps each name at one address for ever.
const char* NameOf(int category) { return nl_langinfo(NL_LOCALE_NAME(category)); }
const char* NameOf(int category, locale_t locale) {
  return nl_langinfo_l(NL_LOCALE_NAME(category), locale);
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

lconv* __wrap_localeconv() {
  static lconv formats;
  const auto text = [](const char* constant) { return const_cast<char*>(constant); };
  formats = *__real_localeconv();
  if (IsUsEnglish(NameOf(LC_NUMERIC))) {
    formats.thousands_sep = text(",");
    formats.grouping = text("\3");
  }
  if (IsUsEnglish(NameOf(LC_MONETARY))) {
    formats.int_curr_symbol = text("USD ");
    formats.currency_symbol = text("$");
    formats.mon_decimal_point = text(".");
    formats.mon_thousands_sep = text(",");
    formats.mon_grouping = text("\3");
    formats.negative_sign = text("-");
    formats.int_frac_digits = formats.frac_digits = 2;
    formats.p_cs_precedes = formats.n_cs_precedes = formats.p_sign_posn = formats.n_sign_posn = 1;
    formats.p_sep_by_space = formats.n_sep_by_space = 0;
  }
  return &formats;
}

}  // extern "C"
