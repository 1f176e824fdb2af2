// Follows a format of scanf or wscanf, with glibc's extensions. Besides what field.inc needs, the
// includer defines Char; ValueOf, which gives a Char's value as Peek would; and IsSpace.
#include <stdarg.h>

#include "numbers.inc"
#include "strings.inc"

static void SkipSpaces(Input *input) {
  while (IsSpace(Peek(input))) Skip(input, 1);
}

static Outcome Expect(Input *input, int character) {
  if (Peek(input) != character) return Peek(input) == EOF ? kFailure : kMismatch;
  Skip(input, 1);
  return kDone;
}

static void *ArgumentAt(va_list all, int position) {
  va_list list;
  va_copy(list, all);
  void *argument = NULL;
  for (; position > 0; --position) argument = va_arg(list, void *);
  va_end(list);
  return argument;
}

static Outcome Convert(Field *field, Set *set) {
  // clang-format off
  int base = 10;
  switch (set->letter) {
    case 'C': case 'S':
      field->length = kLong;
      set->letter |= ' ';
      break;
    case 'b': base = 2; break;
    case 'i': base = 0; break;
    case 'o': base = 8; break;
    case 'x': case 'X': base = 16; break;
    case 'a': case 'A': case 'e': case 'E': case 'f': case 'F': case 'g': case 'G':
      set->letter = 'f';
      break;
    case 'c': case 'd': case 'p': case 's': case 'u': case '[':
      break;
    default:
      return kMismatch;
  }
  // clang-format on
  const int letter = set->letter;
  if (field->room <= 0) field->room = letter == 'c' ? 1 : INT_MAX;
  if (letter != 'c' && letter != '[') SkipSpaces(field->input);
  if (Peek(field->input) == EOF) return kFailure;
  if (letter == 'c' || letter == 's' || letter == '[') return ScanString(field, set);
  if (letter == 'f') return ScanFloat(field);
  if (letter == 'p') return ScanPointer(field);
  return ScanInteger(field, base, letter == 'd' || letter == 'i');
}

static int Scan(Input *input, const Char *format, va_list all) {
  va_list list;
  va_copy(list, all);
  int count = 0;
  Outcome outcome = kDone;
  for (; outcome == kDone && *format != '\0'; ++format) {
    if (IsSpace(ValueOf(*format))) {
      SkipSpaces(input);
      continue;
    }
    if (*format++ != '%') {
      outcome = Expect(input, ValueOf(*--format));
      continue;
    }
    const int position = TakePosition(&format);
    bool assigns = true;
    // No locale here has groups of digits, or digits of its own.
    for (; *format == '*' || *format == '\'' || *format == 'I'; ++format) assigns &= *format != '*';
    Field field = {.input = input, .room = TakeNumber(&format)};
    field.allocates = *format == 'm' && assigns;
    format += *format == 'm';
    field.length = TakeLength(&format);
    Set set;
    set.letter = ValueOf(*format);
    if (set.letter == '[') format = ParseSet(format + 1, &set);
    if (!format || set.letter == '\0' || field.length == kInvalidLength) break;
    if (set.letter == '%') {
      SkipSpaces(input);
      outcome = Expect(input, '%');
      continue;
    }
    if (assigns) field.target = position > 0 ? ArgumentAt(all, position) : va_arg(list, void *);
    field.allocates &= field.target != NULL;
    if (set.letter == 'n') {
      if (field.target) StoreInteger(field.target, field.length, input->taken);
      continue;
    }
    outcome = Convert(&field, &set);
    count += outcome == kDone && field.target;
  }
  va_end(list);
  return outcome == kFailure && count == 0 ? EOF : count;
}
