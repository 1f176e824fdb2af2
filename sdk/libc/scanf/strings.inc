// Reads the %c, %s and %[ of scanf.
#include <stdlib.h>
#include <string.h>
#include <wchar.h>

#include "../behavior/behavior.h"
#include "field.inc"

// The characters that a conversion takes.
typedef struct {
  int letter;
  // What lies between the brackets of %[.
  const Char *first;
  const Char *end;
  bool is_inverted;
  // The answers for bytes.
  unsigned char bits[256 / 8];
} Set;

// Finds the range that begins at `each`, and returns the start of the next.
static const Char *TakeRange(const Set *set, const Char *each, int *low, int *high) {
  *low = *high = ValueOf(*each);
  if (*each == '-' && each > set->first && each + 1 < set->end) {
    // glibc takes the hyphen of a reversed range for a member, and musl does not.
    const bool is_reversed = ValueOf(each[-1]) > ValueOf(each[1]);
    if (is_reversed && __glibc_behavior) return each + 1;
    *high = ValueOf(*++each);
    *low = is_reversed ? *high : ValueOf(each[-2]);
  }
  return each + 1;
}

// `format` follows the opening bracket. Returns the place of the closing one, or null.
static const Char *ParseSet(const Char *format, Set *set) {
  set->is_inverted = *format == '^';
  set->first = format += set->is_inverted;
  if (*format == ']') ++format;
  for (; *format != ']'; ++format) {
    if (*format == '\0') return NULL;
  }
  set->end = format;
  memset(set->bits, 0, sizeof set->bits);
  for (const Char *each = set->first; each < set->end;) {
    int low;
    int high;
    each = TakeRange(set, each, &low, &high);
    for (; low >= 0 && low <= high && low < 256; ++low) set->bits[low / 8] |= 1 << low % 8;
  }
  return format;
}

static inline bool Contains(const Set *set, int character) {
  if (set->letter != '[') return set->letter == 'c' || !IsSpace(character);
  if ((unsigned)character < 256)
    return (set->bits[character / 8] >> character % 8 & 1) != set->is_inverted;
  for (const Char *each = set->first; each < set->end;) {
    int low;
    int high;
    each = TakeRange(set, each, &low, &high);
    if (low <= character && character <= high) return !set->is_inverted;
  }
  return set->is_inverted;
}

typedef struct {
  char *bytes;
  size_t size;
  size_t capacity;
} Destination;

static bool Append(const Field *field, Destination *to, const void *bytes, size_t size) {
  if (field->allocates && to->capacity - to->size < size) {
    to->capacity = 2 * to->capacity + size + 32;
    char *const larger = realloc(to->bytes, to->capacity);
    if (!larger) return false;
    to->bytes = larger;
  }
  // A program may scan a string into itself.
  if (to->bytes) memmove(to->bytes + to->size, bytes, size);
  to->size += size;
  return true;
}

// Takes the next character for a target of the other kind.
static bool Transcode(Field *field, Destination *to, bool is_wide) {
  const Char character = (Char)Next(field);
  Advance(field);
  if (!is_wide) {
    char bytes[MB_LEN_MAX];
    const int size = (int)wcrtomb(bytes, ValueOf(character), NULL);
    return size >= 0 && Append(field, to, bytes, size);
  }
  wchar_t wide;
  mbstate_t state = {0};
  int size = (int)mbrtowc(&wide, (const char *)&character, 1, &state);
  // The width counts whole characters.
  for (; size == -2 && Peek(field->input) != EOF; Skip(field->input, 1))
    size = (int)mbrtowc(&wide, &(char){(char)Peek(field->input)}, 1, &state);
  return size >= 0 && Append(field, to, &wide, sizeof wide);
}

static Outcome ReadString(Field *field, const Set *set, Destination *to) {
  const bool is_wide = field->length >= kLong;
  const int room = field->room;
  const Char *text;
  for (int size; (size = NextRun(field, &text)) > 0 && Contains(set, ValueOf(*text));) {
    if (is_wide != (sizeof *text > 1)) {
      if (!Transcode(field, to, is_wide)) return kFailure;
      continue;
    }
    int count = 1;
    while (count < size && Contains(set, ValueOf(text[count]))) ++count;
    if (!Append(field, to, text, count * sizeof *text)) return kFailure;
    AdvanceBy(field, count);
  }
  if (field->room == room) return kMismatch;
  if (set->letter == 'c')
    return field->room == 0 || is_wide || __glibc_behavior ? kDone : kMismatch;
  return Append(field, to, L"", is_wide ? sizeof(wchar_t) : 1) ? kDone : kFailure;
}

static Outcome ScanString(Field *field, const Set *set) {
  Destination to = {.bytes = field->allocates ? NULL : field->target};
  const Outcome outcome = ReadString(field, set, &to);
  if (!field->allocates) return outcome;
  if (outcome == kDone) {
    *(void **)field->target = to.bytes;
  } else {
    free(to.bytes);
  }
  return outcome;
}
