// Follows a format of strftime or wcsftime, with glibc's extensions. The includer defines Char.
#include <ctype.h>
#include <langinfo.h>
#include <limits.h>
#include <locale_impl.h>
#include <string.h>

#include "../behavior/behavior.h"
#include "dates.h"
#include "local_zone.h"

// `size` goes on counting when the text is full.
typedef struct {
  Char *text;
  size_t capacity;
  unsigned long long size;
} Output;

typedef enum { kKeepCase, kUpperCase, kLowerCase } Case;

typedef struct {
  // '_', '-', '0', '+' or nothing.
  int padding;
  Case letter_case;
  bool swaps_case;
  int width;
} Style;

static void Repeat(Output *output, Char character, long long count) {
  for (; count > 0 && output->size < output->capacity; --count)
    output->text[output->size++] = character;
  if (count > 0) output->size += count;
}

static void PadText(Output *output, const Style *style, long long size) {
  Repeat(output, style->padding == '0' || style->padding == '+' ? '0' : ' ', style->width - size);
}

static void PutText(Output *output, const Style *style, const char *text) {
  PadText(output, style, strlen(text));
  for (; *text != '\0'; ++text) {
    int character = (unsigned char)*text;
    if (style->letter_case == kUpperCase) character = toupper(character);
    if (style->letter_case == kLowerCase) character = tolower(character);
    Repeat(output, (Char)character, 1);
  }
}

// `sign` is what a number that is not negative gets. It counts as one of the `least` digits.
static void PutSigned(Output *output, const Style *style, char sign, long long value, int least) {
  char digits[20];
  int count = 0;
  unsigned long long rest = value < 0 ? -(unsigned long long)value : (unsigned long long)value;
  do digits[count++] = (char)('0' + rest % 10);
  while ((rest /= 10) > 0);
  if (value < 0) sign = '-';
  if (style->padding == '-' || least < style->width) least = style->width;
  const int spare = least - count - (sign != '\0');
  const bool has_spaces = style->padding == '_' || style->padding == '-';
  if (has_spaces) Repeat(output, ' ', spare);
  if (sign != '\0') Repeat(output, sign, 1);
  if (!has_spaces) Repeat(output, '0', spare);
  while (count > 0) Repeat(output, digits[--count], 1);
}

static void PutNumber(Output *output, const Style *style, long long value, int least) {
  PutSigned(output, style, '\0', value, least);
}

// `usual` is the number of digits of a year or a century in our time.
static void PutYear(Output *output, const Style *style, int letter, long long year, int usual) {
  const bool is_long = year >= (usual == 2 ? 100 : 10000);
  bool has_sign = style->padding == '+' && (is_long || style->width > usual);
  if (!__glibc_behavior && letter == 'Y' && is_long && style->width == 0) has_sign = true;
  const bool is_padded = style->width == 0 && (!__glibc_behavior || style->padding == '+');
  PutSigned(output, style, has_sign ? '+' : '\0', year, is_padded ? usual : 1);
}

static void PutName(Output *output, Style *style, nl_item first, unsigned index, unsigned count) {
  if (style->swaps_case) style->letter_case = kUpperCase;
  const char *const unknown = __glibc_behavior ? "?" : "-";
  PutText(output, style, index < count ? __nl_langinfo_l(first + index, C_LOCALE) : unknown);
}

// Weeks of ISO 8601 belong to the year of their Thursday.
static int IsoWeek(const struct tm *time, long long *year) {
  long long thursday = time->tm_yday + 3LL - Modulo(time->tm_wday + 6LL, 7);
  if (thursday < 0) {
    thursday += DaysBefore(--*year, 12);
  } else if (thursday >= DaysBefore(*year, 12)) {
    thursday -= DaysBefore((*year)++, 12);
  }
  return (int)(thursday / 7 + 1);
}

static bool PutConversion(Output *output, Style style, int letter, const struct tm *time);

// Only letters in `parts` are conversions.
static void PutParts(Output *output, const Style *style, const char *parts, const struct tm *time) {
  if (style->width > 0) {
    Output nowhere = {0};
    PutParts(&nowhere, &(Style){0}, parts, time);
    PadText(output, style, nowhere.size);
  }
  for (; *parts != '\0'; ++parts) {
    if (!PutConversion(output, (Style){.letter_case = style->letter_case}, *parts, time))
      Repeat(output, *parts, 1);
  }
}

static void PutDate(Output *output, Style style, const struct tm *time) {
  const bool pads_year = style.padding == '+' || !__glibc_behavior;
  if (style.width == 0 || !pads_year) return PutParts(output, &style, "Y-m-d", time);
  style.width = style.width > 6 ? style.width - 6 : 1;
  PutConversion(output, style, 'Y', time);
  PutParts(output, &(Style){0}, "-m-d", time);
}

static void PutOffset(Output *output, const Style *style, const struct tm *time) {
  const long minutes = time->__tm_gmtoff / 60;
  if (time->tm_isdst < 0) return;
  if (__glibc_behavior && (style->padding == '_' || style->padding == '-')) {
    // glibc pads between the sign and the digits.
    Repeat(output, time->__tm_gmtoff < 0 ? '-' : '+', 1);
    const long magnitude = minutes < 0 ? -minutes : minutes;
    return PutNumber(output, style, magnitude / 60 * 100 + magnitude % 60, 4);
  }
  PutSigned(output, &(Style){.width = style->width}, '+', minutes / 60 * 100 + minutes % 60, 5);
}

// Returns false if `letter` is no conversion.
static bool PutConversion(Output *output, Style style, int letter, const struct tm *time) {
  long long year = time->tm_year + 1900LL;
  const long long day = time->tm_yday;
  const int hour = time->tm_hour;
  const int hour_of_12 = hour > 12 ? hour - 12 : hour == 0 ? 12 : hour;
  const int week = letter == 'g' || letter == 'G' || letter == 'V' ? IsoWeek(time, &year) : 0;
  const int short_year = __glibc_behavior || year >= 0 ? Modulo(year, 100) : Modulo(-year, 100);
  if ((letter == 'e' || letter == 'k' || letter == 'l') && !style.padding) style.padding = '_';
  if (letter == 'P' || (style.swaps_case && (letter == 'p' || letter == 'Z')))
    style.letter_case = kLowerCase;
  // clang-format off
  switch (letter) {
    case 'a': PutName(output, &style, ABDAY_1, time->tm_wday, 7); break;
    case 'A': PutName(output, &style, DAY_1, time->tm_wday, 7); break;
    case 'b': case 'h': PutName(output, &style, ABMON_1, time->tm_mon, 12); break;
    case 'B': PutName(output, &style, MON_1, time->tm_mon, 12); break;
    case 'c': PutParts(output, &style, "a b e T Y", time); break;
    case 'C': PutYear(output, &style, letter, (__glibc_behavior ? year - short_year : year) / 100, 2); break;
    case 'd': case 'e': PutNumber(output, &style, time->tm_mday, 2); break;
    case 'D': case 'x': PutParts(output, &style, "m/d/y", time); break;
    case 'F': PutDate(output, style, time); break;
    case 'g': case 'y': PutNumber(output, &style, short_year, 2); break;
    case 'G': case 'Y': PutYear(output, &style, letter, year, 4); break;
    case 'H': case 'k': PutNumber(output, &style, hour, 2); break;
    case 'I': case 'l': PutNumber(output, &style, hour_of_12, 2); break;
    case 'j': PutNumber(output, &style, day + 1, 3); break;
    case 'm': PutNumber(output, &style, time->tm_mon + 1LL, 2); break;
    case 'M': PutNumber(output, &style, time->tm_min, 2); break;
    case 'n': PutText(output, &style, "\n"); break;
    case 'p': case 'P': PutText(output, &style, hour < 12 ? "AM" : "PM"); break;
    case 'r': PutParts(output, &style, "I:M:S p", time); break;
    case 'R': PutParts(output, &style, "H:M", time); break;
    case 's':
      if (!style.padding) style.padding = '_';
      PutNumber(output, &style, __seconds_of(time), 1);
      break;
    case 'S': PutNumber(output, &style, time->tm_sec, 2); break;
    case 't': PutText(output, &style, "\t"); break;
    case 'T': case 'X': PutParts(output, &style, "H:M:S", time); break;
    case 'u': PutNumber(output, &style, (time->tm_wday + 6LL) % 7 + 1, 1); break;
    case 'U': PutNumber(output, &style, (day + 7 - time->tm_wday) / 7, 2); break;
    case 'V': PutNumber(output, &style, week, 2); break;
    case 'w': PutNumber(output, &style, time->tm_wday, 1); break;
    case 'W': PutNumber(output, &style, (day + 7 - (time->tm_wday + 6LL) % 7) / 7, 2); break;
    case 'z': PutOffset(output, &style, time); break;
    case 'Z': PutText(output, &style, __zone_name_of(time)); break;
    case '%': PutText(output, &style, "%"); break;
    default: return false;
  }
  // clang-format on
  return true;
}

// `format` follows a percent sign. Returns the place of the conversion's letter.
static const Char *Parse(const Char *format, Style *style) {
  for (;; ++format) {
    if (*format == '_' || *format == '-' || *format == '0' || *format == '+') {
      style->padding = *format;
    } else if (*format == '^') {
      style->letter_case = kUpperCase;
    } else if (*format == '#') {
      style->swaps_case = true;
    } else {
      break;
    }
  }
  for (; (unsigned)*format - '0' < 10; ++format)
    style->width = style->width < INT_MAX / 10 ? style->width * 10 + (*format - '0') : INT_MAX;
  // No locale here has eras, or digits of its own.
  return format + (*format == 'E' || *format == 'O');
}

static size_t FormatTime(Char *text, size_t capacity, const Char *format, const struct tm *time) {
  Output output = {text, capacity, 0};
  while (*format != '\0') {
    const Char *end = format + 1;
    if (*format == '%') {
      Style style = {0};
      end = Parse(end, &style);
      const int letter = *end;
      end += letter != '\0';
      if (PutConversion(&output, style, letter, time)) format = end;
      // What is no conversion is copied.
      if (format != end) PadText(&output, &style, end - format);
    }
    for (; format != end; ++format) Repeat(&output, *format, 1);
  }
  if (capacity > 0) text[output.size < capacity ? output.size : capacity - 1] = '\0';
  return output.size < capacity ? output.size : 0;
}
