// Reads the numbers of scanf. Like glibc, it takes the characters that can continue a number and
// converts as many of them as possible, so that "100ergs" is 100 and "rgs".
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "../behavior/behavior.h"
#include "../numbers/decimal.h"
#include "../printf/length.inc"
#include "field.inc"

static int DigitValue(int character) {
  if (IsDigit(character)) return character - '0';
  return (unsigned)(character | ' ') - 'a' < 6 ? (character | ' ') - 'a' + 10 : 16;
}

static bool SkipLetter(Field *field, char lowercase) {
  if ((Next(field) | ' ') != lowercase) return false;
  Advance(field);
  return true;
}

// Takes the first character that differs, too.
static bool SkipWord(Field *field, const char *lowercase) {
  for (; *lowercase != '\0'; ++lowercase) {
    const int character = Next(field);
    if (character != EOF) Advance(field);
    if ((character | ' ') != *lowercase) return false;
  }
  return true;
}

static unsigned long long Saturated(unsigned long long magnitude, bool is_negative, bool is_signed,
                                    bool overflows, Length length) {
  // glibc converts to a long for all smaller types. On most machines that has 64 bits.
  const unsigned long long all = __glibc_behavior && length == kLong ? ULONG_MAX : ULLONG_MAX;
  const unsigned long long most = __glibc_behavior && is_signed ? all / 2 + is_negative : all;
  if (!overflows && magnitude <= most) return is_negative ? -magnitude : magnitude;
  errno = ERANGE;
  return most;
}

static Outcome ScanInteger(Field *field, int base, bool is_signed) {
  const bool is_negative = Next(field) == '-';
  if (is_negative || Next(field) == '+') Advance(field);
  bool has_digits = false;
  if (base != 10 && Next(field) == '0') {
    Advance(field);
    has_digits = true;
    if ((base == 0 || base == 16) && SkipLetter(field, 'x')) base = 16;
    if (base == 2) SkipLetter(field, 'b');
    if (base == 0) base = 8;
  }
  if (base == 0) base = 10;
  unsigned long long magnitude = 0;
  bool overflows = false;
  const Char *text;
  for (int size = 0, count = 0; count == size && (size = NextRun(field, &text)) > 0;) {
    int digit;
    for (count = 0; count < size && (digit = DigitValue(text[count])) < base; ++count) {
      overflows |= magnitude >> 59 != 0 && magnitude > (ULLONG_MAX - digit) / base;
      magnitude = magnitude * base + digit;
    }
    has_digits |= count > 0;
    AdvanceBy(field, count);
  }
  if (!has_digits) return kMismatch;
  magnitude = Saturated(magnitude, is_negative, is_signed, overflows, field->length);
  if (field->target) StoreInteger(field->target, field->length, magnitude);
  return kDone;
}

static Outcome ScanPointer(Field *field) {
  field->length = kInt;
  if (Next(field) != '(') return ScanInteger(field, 16, false);
  if (field->room < (int)strlen("(nil)") || !SkipWord(field, "(nil)")) return kMismatch;
  if (field->target) *(void **)field->target = NULL;
  return kDone;
}

// The characters of a number. Few need more than `first`.
typedef struct {
  char *text;
  size_t size;
  size_t capacity;
  bool lacks_memory;
  char first[64];
} Spelling;

static bool Enlarge(Spelling *spelling) {
  char *const larger = spelling->lacks_memory ? NULL : malloc(2 * spelling->capacity);
  spelling->lacks_memory = !larger;
  if (!larger) return false;
  memcpy(larger, spelling->text, spelling->size);
  if (spelling->text != spelling->first) free(spelling->text);
  spelling->text = larger;
  spelling->capacity *= 2;
  return true;
}

static inline void Spell(Spelling *spelling, char character) {
  if (spelling->size < spelling->capacity || Enlarge(spelling))
    spelling->text[spelling->size++] = character;
}

static void Keep(Field *field, Spelling *spelling) {
  Spell(spelling, (char)Next(field));
  Advance(field);
}

static bool KeepDigits(Field *field, Spelling *spelling, int base) {
  const int room = field->room;
  const Char *text;
  for (int size = 0, count = 0; count == size && (size = NextRun(field, &text)) > 0;) {
    for (count = 0; count < size && DigitValue(text[count]) < base; ++count)
      Spell(spelling, (char)text[count]);
    AdvanceBy(field, count);
  }
  return field->room < room;
}

static void KeepSign(Field *field, Spelling *spelling) {
  if (Next(field) == '-' || Next(field) == '+') Keep(field, spelling);
}

static void SkipPayload(Field *field) {
  if (Next(field) != '(') return;
  Advance(field);
  while (IsDigit(Next(field)) || (unsigned)(Next(field) | ' ') - 'a' < 26 || Next(field) == '_')
    Advance(field);
  if (Next(field) == ')') Advance(field);
}

static bool ReadFloat(Field *field, Spelling *spelling) {
  KeepSign(field, spelling);
  if ((Next(field) | ' ') == 'n' || (Next(field) | ' ') == 'i') {
    const char *word = (Next(field) | ' ') == 'n' ? "nan" : "inf";
    if (!SkipWord(field, word)) return false;
    if (*word == 'i' && (Next(field) | ' ') == 'i' && !SkipWord(field, "inity")) return false;
    if (*word == 'n' && !__glibc_behavior) SkipPayload(field);
    for (; *word != '\0'; ++word) Spell(spelling, *word);
    return true;
  }
  bool has_digits = Next(field) == '0';
  if (has_digits) Keep(field, spelling);
  const bool is_hex = has_digits && field->room > 1 && (Next(field) | ' ') == 'x';
  if (is_hex) Keep(field, spelling);
  const int base = is_hex ? 16 : 10;
  has_digits = KeepDigits(field, spelling, base) || (has_digits && !is_hex);
  const bool has_point = Next(field) == '.';
  if (has_point) {
    Keep(field, spelling);
    has_digits |= KeepDigits(field, spelling, base);
  }
  if (has_digits && (Next(field) | ' ') == (is_hex ? 'p' : 'e')) {
    Keep(field, spelling);
    KeepSign(field, spelling);
    KeepDigits(field, spelling, 10);
  }
  return has_digits || (is_hex && has_point);
}

static Outcome ScanFloat(Field *field) {
  Spelling spelling;
  spelling.text = spelling.first;
  spelling.size = 0;
  spelling.capacity = sizeof spelling.first;
  spelling.lacks_memory = false;
  const bool is_number = ReadFloat(field, &spelling);
  Spell(&spelling, '\0');
  const Outcome outcome = spelling.lacks_memory ? kFailure : is_number ? kDone : kMismatch;
  if (outcome == kDone && field->target) {
    const Length length = field->length;
    __store_float(field->target,
                  length == kLongLong ? kLongDouble
                  : length == kLong   ? kDouble
                                      : kFloat,
                  spelling.text);
  }
  if (spelling.text != spelling.first) free(spelling.text);
  return outcome;
}
