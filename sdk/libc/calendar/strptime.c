// As in glibc, this also sets the fields that follow from those in the text.
#define _GNU_SOURCE
#include <ctype.h>
#include <langinfo.h>
#include <limits.h>
#include <locale_impl.h>
#include <string.h>
#include <strings.h>
#include <time.h>

#include "../behavior/behavior.h"
#include "dates.h"

enum { kUnset = INT_MIN };

typedef struct {
  const char *text;
  struct tm *time;
  // What follows the present conversion in the format, and its width or 0.
  const char *rest;
  int width;

  int century, short_year, week;
  bool weeks_begin_on_monday;
  bool is_afternoon, has_half_of_day, has_hour_of_12;
  bool has_date, has_month, has_day, has_day_of_year, has_weekday;
} Reader;

static void SkipSpaces(Reader *reader) {
  while (isspace((unsigned char)*reader->text)) ++reader->text;
}

static bool ReadNumber(Reader *reader, int *result, int least, int most, int digits) {
  SkipSpaces(reader);
  if (!isdigit((unsigned char)*reader->text)) return false;
  // glibc reads "45" as the day 4, and leaves the 5. That is of use before another conversion.
  const bool stops_early = __glibc_behavior || *reader->rest == '%';
  long long value = 0;
  do value = value * 10 + (*reader->text++ - '0');
  while (--digits > 0 && isdigit((unsigned char)*reader->text) &&
         value * (stops_early ? 10 : 1) <= most);
  if (value < least || value > most) return false;
  *result = (int)value;
  return true;
}

// POSIX allows a sign and a width.
static bool ReadYear(Reader *reader, int *result, int digits) {
  SkipSpaces(reader);
  const bool is_negative = *reader->text == '-';
  if ((is_negative || *reader->text == '+') && (!__glibc_behavior || reader->width > 0))
    ++reader->text;
  if (reader->width > 0) digits = reader->width;
  if (!ReadNumber(reader, result, 0, INT_MAX / 100, digits)) return false;
  if (is_negative) *result = -*result;
  return true;
}

static bool SkipWord(Reader *reader, const char *word) {
  if (strncasecmp(reader->text, word, strlen(word)) != 0) return false;
  reader->text += strlen(word);
  return true;
}

// The full names follow the abbreviated ones.
static bool ReadName(Reader *reader, int *result, nl_item first, int count) {
  for (int i = 2 * count - 1; i >= 0; --i) {
    if (!SkipWord(reader, __nl_langinfo_l(first + i, C_LOCALE))) continue;
    *result = i % count;
    return true;
  }
  return false;
}

static bool ReadSeconds(Reader *reader) {
  const bool is_negative = !__glibc_behavior && SkipWord(reader, "-");
  if (!isdigit((unsigned char)*reader->text)) return false;
  time_t seconds = 0;
  for (; isdigit((unsigned char)*reader->text); ++reader->text) {
    if (seconds > LLONG_MAX / 100) return false;
    seconds = seconds * 10 + (*reader->text - '0');
  }
  return localtime_r(&(time_t){is_negative ? -seconds : seconds}, reader->time) != NULL;
}

// Z, +hh, +hhmm or +hh:mm
static bool ReadOffset(Reader *reader) {
  SkipSpaces(reader);
  const char sign = *reader->text;
  if (sign != 'Z' && sign != '+' && sign != '-') return false;
  ++reader->text;
  int value = 0;
  int digits = 0;
  for (; sign != 'Z' && digits < 4 && isdigit((unsigned char)*reader->text); ++digits) {
    value = value * 10 + (*reader->text++ - '0');
    if (digits == 1 && reader->text[0] == ':' && isdigit((unsigned char)reader->text[1]))
      ++reader->text;
  }
  if (digits == 2) value *= 100;
  if ((sign != 'Z' && digits != 2 && digits != 4) || value % 100 >= 60) return false;
  reader->time->tm_gmtoff = (sign == '-' ? -60L : 60L) * (value / 100 * 60 + value % 100);
  return true;
}

static void ReadZone(Reader *reader) {
  SkipSpaces(reader);
  if (__glibc_behavior) {
    reader->text += strcspn(reader->text, " \t\n\v\f\r");
    return;
  }
  for (int i = 0; i < 2; ++i) {
    const size_t size = tzname[i] ? strlen(tzname[i]) : 0;
    if (size == 0 || strncmp(reader->text, tzname[i], size) != 0) continue;
    if (isalpha((unsigned char)reader->text[size])) continue;
    reader->time->tm_isdst = i;
    reader->text += size;
    return;
  }
  while (isalpha((unsigned char)*reader->text)) ++reader->text;
}

static bool Follow(Reader *reader, const char *format, const char *after);

static bool ReadDate(Reader *reader) {
  if (__glibc_behavior && reader->width == 0) return Follow(reader, "%Y-%m-%d", reader->rest);
  const int sign = *reader->text == '+' || *reader->text == '-';
  const char *const after = reader->rest;
  // The year has any number of digits, but the width limits the whole date.
  const int width = reader->width;
  const char *const start = reader->text;
  return Follow(reader, "%12Y-%m-%d", after) &&
         (width == 0 || reader->text - start <= width + sign);
}

static bool ReadField(Reader *reader, char letter) {
  struct tm *const time = reader->time;
  int number = 0;
  reader->has_date |= strchr("bBhCdemyY", letter) != NULL;
  // clang-format off
  switch (letter) {
    case 'a': case 'A': return reader->has_weekday = ReadName(reader, &time->tm_wday, ABDAY_1, 7);
    case 'b': case 'B': case 'h':
      return reader->has_month = ReadName(reader, &time->tm_mon, ABMON_1, 12);
    case 'c': return Follow(reader, "%a %b %e %T %Y", reader->rest);
    case 'C': return ReadYear(reader, &reader->century, 2);
    case 'd': case 'e': return reader->has_day = ReadNumber(reader, &time->tm_mday, 1, 31, 2);
    case 'D': case 'x': return Follow(reader, "%m/%d/%y", reader->rest);
    case 'F': return ReadDate(reader);
    case 'g': return ReadNumber(reader, &number, 0, 99, 2);
    case 'G': return ReadYear(reader, &number, __glibc_behavior ? 7 : 4);
    case 'H': case 'k':
      reader->has_hour_of_12 = reader->has_half_of_day = false;
      return ReadNumber(reader, &time->tm_hour, 0, 23, 2);
    case 'I': case 'l': return reader->has_hour_of_12 = ReadNumber(reader, &time->tm_hour, 1, 12, 2);
    case 'j':
      if (!ReadNumber(reader, &number, 1, 366, 3)) return false;
      time->tm_yday = number - 1;
      return reader->has_day_of_year = true;
    case 'm':
      if (!ReadNumber(reader, &number, 1, 12, 2)) return false;
      time->tm_mon = number - 1;
      return reader->has_month = true;
    case 'M': return ReadNumber(reader, &time->tm_min, 0, 59, 2);
    case 'n': case 't': SkipSpaces(reader); return true;
    case 'p': case 'P':
      reader->is_afternoon = SkipWord(reader, "PM");
      return reader->has_half_of_day = reader->is_afternoon || SkipWord(reader, "AM");
    case 'r': return Follow(reader, "%I:%M:%S %p", reader->rest);
    case 'R': return Follow(reader, "%H:%M", reader->rest);
    case 's': return ReadSeconds(reader);
    case 'S': return ReadNumber(reader, &time->tm_sec, 0, 61, 2);
    case 'T': case 'X': return Follow(reader, "%H:%M:%S", reader->rest);
    case 'u': case 'w':
      if (!ReadNumber(reader, &number, letter == 'u', 6 + (letter == 'u'), 1)) return false;
      time->tm_wday = number % 7;
      return reader->has_weekday = true;
    case 'U': case 'W':
      reader->weeks_begin_on_monday = letter == 'W';
      return ReadNumber(reader, &reader->week, 0, 53, 2);
    case 'V': return ReadNumber(reader, &number, 0, 53, 2);
    case 'y': return ReadYear(reader, &reader->short_year, 2);
    case 'Y':
      if (!ReadYear(reader, &number, 4)) return false;
      time->tm_year = number - 1900;
      reader->short_year = kUnset;
      if (!__glibc_behavior) reader->century = kUnset;
      return true;
    case 'z': return ReadOffset(reader);
    case 'Z': ReadZone(reader); return true;
    case '%': return SkipWord(reader, "%");
    default: return false;
  }
  // clang-format on
}

// `after` is what follows `format` in the format that contains it.
static bool Follow(Reader *reader, const char *format, const char *after) {
  while (*format != '\0') {
    const char character = *format++;
    if (isspace((unsigned char)character)) {
      SkipSpaces(reader);
    } else if (character != '%') {
      if (*reader->text++ != character) return false;
    } else {
      format += strspn(format, "_-0^#+");
      for (reader->width = 0; isdigit((unsigned char)*format); ++format) {
        if (reader->width < 100) reader->width = reader->width * 10 + (*format - '0');
      }
      format += *format == 'E' || *format == 'O';
      const char letter = *format++;
      if (letter == '\0') return false;
      reader->rest = *format != '\0' ? format : after;
      if (!ReadField(reader, letter)) return false;
    }
  }
  return true;
}

static void FindMonthAndDay(const Reader *reader) {
  struct tm *const time = reader->time;
  const long long year = time->tm_year + 1900LL;
  int month = 0;
  while (month < 11 && DaysBefore(year, month + 1) <= time->tm_yday) ++month;
  if (!reader->has_month) time->tm_mon = month;
  if (!reader->has_day) time->tm_mday = time->tm_yday - DaysBefore(year, month) + 1;
}

static void CompleteDate(const Reader *reader) {
  struct tm *const time = reader->time;
  const long long year = time->tm_year + 1900LL;
  const bool has_week = reader->week != kUnset && reader->has_weekday;
  if (has_week && !reader->has_day_of_year && !(reader->has_month && reader->has_day)) {
    const int first = reader->weeks_begin_on_monday;
    time->tm_yday = Modulo(first - WeekdayOf(year, 0), 7) + (reader->week - 1) * 7 +
                    Modulo(time->tm_wday - first, 7);
    return FindMonthAndDay(reader);
  }
  if (reader->has_day_of_year && (has_week || (reader->has_date && !reader->has_weekday)))
    FindMonthAndDay(reader);
  // Fields that the text lacks may be uninitialized.
  if (!reader->has_date || (unsigned)time->tm_mon >= 12) return;
  const long long day = DaysBefore(year, time->tm_mon) + (time->tm_mday - 1LL);
  if (!reader->has_weekday && time->tm_mday != kUnset) time->tm_wday = WeekdayOf(year, day);
  if (!reader->has_day_of_year) time->tm_yday = (int)day;
}

char *strptime(const char *restrict text, const char *restrict format, struct tm *restrict time) {
  Reader reader = {text, time, .century = kUnset, .short_year = kUnset, .week = kUnset};
  if (!Follow(&reader, format, "")) return NULL;
  if (__glibc_behavior ? reader.has_hour_of_12 : reader.has_half_of_day)
    time->tm_hour = time->tm_hour % 12 + 12 * reader.is_afternoon;
  const int short_year = reader.short_year == kUnset ? 0 : reader.short_year;
  if (reader.century != kUnset) {
    time->tm_year = (reader.century - 19) * 100 + short_year;
  } else if (reader.short_year != kUnset) {
    time->tm_year = short_year < 69 ? short_year + 100 : short_year;
  }
  CompleteDate(&reader);
  return (char *)reader.text;
}

weak char *strptime_l(const char *restrict text, const char *restrict format,
                      struct tm *restrict time, locale_t locale) {
  (void)locale;
  return strptime(text, format, time);
}
