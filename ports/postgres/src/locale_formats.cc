// glibc's formats of money, numbers and dates, from the files that ../locale-formats.pl writes.
// They are as complete as PostgreSQL needs them.
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include <map>
#include <string>

#include "locales.h"

extern "C" {
lconv* __real_localeconv();
size_t __real_strftime(char* text, size_t size, const char* format, const tm* time);
}

namespace {

using Formats = std::map<std::string, std::string>;

// Returns none if the file cannot be read.
Formats ReadFormats(const std::string& locale) {
  Formats formats;
  FILE* file = fopen(("/usr/share/locale-formats/" + locale).c_str(), "re");
  if (file == nullptr) return formats;
  for (char line[LINE_MAX]; fgets(line, sizeof line, file) != nullptr;) {
    const char* equals = strchr(line, '=');
    if (equals == nullptr) continue;
    formats[std::string(line, equals - line)].assign(equals + 1, strcspn(equals + 1, "\n"));
  }
  if (ferror(file) != 0) formats.clear();
  fclose(file);
  return formats;
}

// Returns null for the formats of C.
Formats* FormatsOf(const char* name) {
  // The value of stored money depends on the format, so an earlier directory keeps its own.
  if (IsByteOrderLocale(name) || (!IsUsEnglish(name) && KeepsByteOrder())) return nullptr;
  static auto& loaded = *new std::map<std::string, Formats>;
  const std::string locale(WithoutEncoding(name));
  Formats& formats = loaded[locale];
  if (formats.empty()) formats = ReadFormats(locale);
  return formats.empty() ? nullptr : &formats;
}

// The server asks for one name at a time, and initdb for the order of a date's fields.
std::string Localized(std::string_view format, const tm& time, Formats& formats) {
  if (format == "%a") return formats["abday" + std::to_string(time.tm_wday)];
  if (format == "%A") return formats["day" + std::to_string(time.tm_wday)];
  if (format == "%b") return formats["abmon" + std::to_string(time.tm_mon)];
  if (format == "%B") return formats["mon" + std::to_string(time.tm_mon)];
  if (format != "%x") return std::string(format);
  const std::string& order = formats["date_order"];
  return {'%', order[0], '/', '%', order[1], '/', '%', order[2]};
}

size_t FormatTime(char* text, size_t size, const char* format, const tm* time, const char* locale) {
  Formats* formats = FormatsOf(locale);
  if (formats == nullptr) return __real_strftime(text, size, format, time);
  return __real_strftime(text, size, Localized(format, *time, *formats).c_str(), time);
}

void SetNumeric(lconv& result, Formats& formats) {
  result.decimal_point = formats["decimal_point"].data();
  result.thousands_sep = formats["thousands_sep"].data();
  result.grouping = formats["grouping"].data();
}

void SetMonetary(lconv& result, Formats& formats) {
  const auto number = [&formats](const char* key) {
    const long value = strtol(formats[key].c_str(), nullptr, 10);
    return static_cast<char>(value < 0 ? CHAR_MAX : value);
  };
  result.int_curr_symbol = formats["int_curr_symbol"].data();
  result.currency_symbol = formats["currency_symbol"].data();
  result.mon_decimal_point = formats["mon_decimal_point"].data();
  result.mon_thousands_sep = formats["mon_thousands_sep"].data();
  result.mon_grouping = formats["mon_grouping"].data();
  result.positive_sign = formats["positive_sign"].data();
  result.negative_sign = formats["negative_sign"].data();
  result.int_frac_digits = number("int_frac_digits");
  result.frac_digits = number("frac_digits");
  result.p_cs_precedes = number("p_cs_precedes");
  result.n_cs_precedes = number("n_cs_precedes");
  result.p_sep_by_space = number("p_sep_by_space");
  result.n_sep_by_space = number("n_sep_by_space");
  result.p_sign_posn = number("p_sign_posn");
  result.n_sign_posn = number("n_sign_posn");
}

}  // namespace

bool HasFormats(const char* name) { return FormatsOf(name) != nullptr; }

extern "C" {

lconv* __wrap_localeconv() {
  static lconv result;
  result = *__real_localeconv();
  if (Formats* formats = FormatsOf(NameOf(LC_NUMERIC))) SetNumeric(result, *formats);
  if (Formats* formats = FormatsOf(NameOf(LC_MONETARY))) SetMonetary(result, *formats);
  return &result;
}

size_t __wrap_strftime(char* text, size_t size, const char* format, const tm* time) {
  return FormatTime(text, size, format, time, NameOf(LC_TIME));
}
size_t __wrap_strftime_l(char* text, size_t size, const char* format, const tm* time,
                         locale_t locale) {
  return FormatTime(text, size, format, time, NameOf(LC_TIME, locale));
}

}  // extern "C"
