// Follows a format of printf or wprintf, with glibc's extensions. The includer defines Char, and
// an Output with a member `file` for the fields that consist of ASCII.
#include <errno.h>
#include <stdarg.h>
#include <string.h>
#include <wchar.h>

#include "../behavior/behavior.h"
#include "../glibc/error_text.h"
#include "fields.h"
#include "length.inc"

static void PutText(Output output, const Char *text, size_t size);
// These write at most `most` characters, and return their number, or -1 with errno. Without an
// output, they only count.
static int PutString(const Output *output, const char *text, int most);
static int PutWideString(const Output *output, const wchar_t *text, int most);
// These return the number of characters that a character stands for, or -1 with errno.
static int FromByte(Char *text, unsigned char character);
static int FromWide(Char *text, wchar_t character);

enum { kMostArguments = 4096 };

typedef enum : char { kNothing, kWord, kTwoWords, kDouble, kLongDouble } Type;

typedef union {
  unsigned long long integer;
  long double real;
} Argument;

// Each position is that of an argument, 0 for the next one, or -1 if none is needed.
typedef struct {
  Field field;
  int position;
  int width_position;
  int precision_position;
} Conversion;

static int FlagOf(int character) {
  switch (character) {
    case ' ':
    case '#':
    case '\'':
    case '+':
    case '-':
    case '0':
      return 1 << (character - ' ');
    default:
      return character == 'I' ? kLocalDigits : 0;
  }
}

// `format` follows a percent sign. Returns the place of the conversion's letter.
__attribute__((always_inline)) static inline const Char *Parse(const Char *format,
                                                               Conversion *conversion) {
  *conversion = (Conversion){{.precision = kNoPrecision}, TakePosition(&format), -1, -1};
  Field *const field = &conversion->field;
  for (int flag; (flag = FlagOf(*format)) != 0; ++format) field->flags |= flag;
  if (*format == '*') {
    ++format;
    conversion->width_position = TakePosition(&format);
  } else {
    field->width = TakeNumber(&format);
  }
  if (*format == '.' && *++format == '*') {
    ++format;
    conversion->precision_position = TakePosition(&format);
  } else if (format[-1] == '.') {
    field->precision = TakeNumber(&format);
  }
  field->length = TakeLength(&format);
  field->letter = *format;
  return format;
}

static Type TypeOf(const Field *field) {
  // clang-format off
  switch (field->letter) {
    case 'b': case 'B': case 'd': case 'i': case 'o': case 'u': case 'x': case 'X':
      return field->length == kLongLong ? kTwoWords : kWord;
    case 'a': case 'A': case 'e': case 'E': case 'f': case 'F': case 'g': case 'G':
      return field->length == kLongLong ? kLongDouble : kDouble;
    case 'c': case 'C': case 'n': case 'p': case 's': case 'S':
      return kWord;
    default:
      return kNothing;
  }
  // clang-format on
}

static void Pop(va_list *list, Type type, Argument *argument) {
  if (type == kTwoWords) {
    argument->integer = va_arg(*list, unsigned long long);
  } else if (type == kDouble) {
    argument->real = va_arg(*list, double);
  } else if (type == kLongDouble) {
    argument->real = va_arg(*list, long double);
  } else {
    argument->integer = va_arg(*list, unsigned);
  }
}

static unsigned long long Narrowed(const Field *field, unsigned long long value) {
  if (field->length == kLongLong) return value;
  const int unused = field->length == kChar ? 56 : field->length == kShort ? 48 : 32;
  if (field->letter == 'd' || field->letter == 'i') return (long long)(value << unused) >> unused;
  return value << unused >> unused;
}

static int Pad(Output output, const Field *field, int side, int size) {
  if ((field->flags & kLeft) == side) PutPadding(output.file, ' ', field->width - size);
  return field->width > size ? field->width : size;
}

static int PutStringField(Output output, const Field *field, const void *text, bool is_wide) {
  int most = field->precision < 0 ? INT_MAX : field->precision;
  if (!text) {
    text = __glibc_behavior && most < (int)strlen("(null)") ? "" : "(null)";
    is_wide = false;
  }
  if (field->width > 0 && !(field->flags & kLeft)) {
    most = is_wide ? PutWideString(NULL, text, most) : PutString(NULL, text, most);
    if (most < 0) return -1;
    Pad(output, field, 0, most);
  }
  const int size = is_wide ? PutWideString(&output, text, most) : PutString(&output, text, most);
  return size < 0 ? -1 : Pad(output, field, kLeft, size);
}

static int PutCharacterField(Output output, const Field *field, int character, bool is_wide) {
  Char text[MB_LEN_MAX];
  const int size = is_wide ? FromWide(text, character) : FromByte(text, character);
  if (size < 0) return -1;
  Pad(output, field, 0, size);
  PutText(output, text, size);
  return Pad(output, field, kLeft, size);
}

static int Refuse(int error) {
  errno = error;
  return -1;
}

// Returns the number of characters, or -1 with errno. `count` have been written before.
static int PutField(Output output, Field *field, const Argument *argument, int count, int error) {
  const int letter = field->letter;
  const Type type = TypeOf(field);
  const bool is_wide = field->length >= kLong || letter == 'S' || letter == 'C';
  void *const pointer = (void *)(uintptr_t)argument->integer;
  if (letter == '\0' || field->length == kInvalidLength) return Refuse(EINVAL);
  if (field->width == kTooLarge || field->width > INT_MAX - count) return Refuse(EOVERFLOW);
  switch (letter) {
    case 's':
    case 'S':
      return PutStringField(output, field, pointer, is_wide);
    case 'c':
    case 'C':
      return PutCharacterField(output, field, (int)argument->integer, is_wide);
    case 'm': {
      char buffer[kErrorTextSize];
      const char *const text = __describe_errno(error, field->flags & kAlternate, buffer);
      return PutStringField(output, field, text, false);
    }
    case 'n':
      StoreInteger(pointer, field->length, count);
      return 0;
    case 'p':
      field->length = kInt;
      if (pointer || !__glibc_behavior) break;
      field->precision = kNoPrecision;
      return PutStringField(output, field, "(nil)", false);
    default:
      if (type != kNothing) break;
      const int size = letter == '%' ? 0 : __put_unknown(output.file, field);
      PutText(output, &(Char){(Char)letter}, 1);
      return size + 1;
  }
  if (field->precision == kTooLarge) return Refuse(EOVERFLOW);
  const int size = type >= kDouble
                       ? __put_float(output.file, field, argument->real)
                       : __put_integer(output.file, field, Narrowed(field, argument->integer));
  return size < 0 ? Refuse(EOVERFLOW) : size;
}

typedef struct {
  const Char *whole_format;
  va_list whole_list;
  // What is left of the list.
  va_list list;
  // All arguments, once the format has named one by its position.
  const Argument *all;
  int taken;
} Arguments;

static inline void Take(Arguments *arguments, int position, Type type, Argument *argument) {
  if (position == 0) position = ++arguments->taken;
  if (arguments->all) {
    *argument = arguments->all[position - 1];
  } else {
    Pop(&arguments->list, type, argument);
  }
}

static int FollowWithPositions(Output output, const Char *format, Arguments *arguments, int count);

// `count` characters have been written before.
static int Follow(Output output, const Char *format, Arguments *arguments, int count) {
  const int error = errno;
  for (;; ++format) {
    const Char *const text = format;
    while (*format != '\0' && *format != '%') ++format;
    if (format - text > INT_MAX - count) return Refuse(EOVERFLOW);
    PutText(output, text, format - text);
    count += format - text;
    if (*format == '\0') return count;

    Conversion conversion;
    const Char *const letter = Parse(format + 1, &conversion);
    if (!arguments->all && (conversion.position > 0 || conversion.width_position > 0 ||
                            conversion.precision_position > 0)) {
      errno = error;
      return FollowWithPositions(output, format, arguments, count);
    }
    format = letter;
    Field *const field = &conversion.field;
    Argument argument = {0};
    if (conversion.width_position >= 0) {
      Take(arguments, conversion.width_position, kWord, &argument);
      const int width = (int)argument.integer;
      if (width < 0) field->flags |= kLeft;
      field->width = width == INT_MIN ? kTooLarge : width < 0 ? -width : width;
    }
    if (conversion.precision_position >= 0) {
      Take(arguments, conversion.precision_position, kWord, &argument);
      if ((int)argument.integer >= 0) field->precision = (int)argument.integer;
    }
    const Type type = TypeOf(field);
    if (type != kNothing) Take(arguments, conversion.position, type, &argument);
    if (ferror(output.file)) return -1;
    const int size = PutField(output, field, &argument, count, error);
    if (size < 0) return -1;
    if (size > INT_MAX - count) return Refuse(EOVERFLOW);
    count += size;
  }
}

// Returns the number of arguments, and stores their types unless `types` is null.
__attribute__((minsize)) static int CountArguments(const Char *format, Type *types) {
  int count = 0;
  for (int next = 0; *format != '\0';) {
    if (*format++ != '%') continue;
    Conversion conversion;
    format = Parse(format, &conversion);
    format += *format != '\0';
    const Type type = TypeOf(&conversion.field);
    const int positions[] = {conversion.width_position, conversion.precision_position,
                             type == kNothing ? -1 : conversion.position};
    for (int i = 0; i < 3; ++i) {
      const int position = positions[i] == 0 ? ++next : positions[i];
      if (position > count) count = position;
      if (position > 0 && types) types[position - 1] = i < 2 ? kWord : type;
    }
  }
  return count;
}

// An argument that the format leaves out counts as an int.
__attribute__((noinline, minsize)) static int FollowWithPositions(Output output, const Char *format,
                                                                  Arguments *arguments, int count) {
  const int size = CountArguments(arguments->whole_format, NULL);
  if (size > kMostArguments) return Refuse(EINVAL);
  Type types[size + 1];
  Argument all[size + 1];
  memset(types, kNothing, size);
  CountArguments(arguments->whole_format, types);
  for (int i = 0; i < size; ++i) Pop(&arguments->whole_list, types[i], &all[i]);
  return Follow(output, format, &(Arguments){.all = all, .taken = arguments->taken}, count);
}

static int Print(Output output, const Char *format, va_list list) {
  Arguments arguments = {.whole_format = format};
  va_copy(arguments.whole_list, list);
  va_copy(arguments.list, list);
  const int count = Follow(output, format, &arguments, 0);
  va_end(arguments.list);
  va_end(arguments.whole_list);
  return count;
}

// An unbuffered stream gets a buffer for the call, so that a line takes one write.
static int PrintToStream(Output output, const Char *format, va_list list) {
  FILE *const file = output.file;
  unsigned char buffer[512];
  FLOCK(file);
  const unsigned earlier_error = ferror(file);
  file->flags &= ~F_ERR;
  unsigned char *const own_buffer = file->buf;
  const bool is_unbuffered = file->buf_size == 0;
  if (is_unbuffered) {
    file->buf = buffer;
    file->buf_size = sizeof buffer;
    file->wpos = file->wbase = file->wend = NULL;
  }
  int count = !file->wend && __towrite(file) ? -1 : Print(output, format, list);
  if (is_unbuffered) {
    if (file->wpos != file->wbase) file->write(file, NULL, 0);
    if (!file->wpos) count = -1;
    file->buf = own_buffer;
    file->buf_size = 0;
    file->wpos = file->wbase = file->wend = NULL;
  }
  if (ferror(file)) count = -1;
  file->flags |= earlier_error;
  FUNLOCK(file);
  return count;
}
