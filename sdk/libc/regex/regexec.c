// musl's regexec, with glibc's REG_STARTEND: the subject is a range of bytes, which may contain
// NUL. musl's matchers read the subject only through mbtowc and strncmp, so these two are replaced.
#include <limits.h>
#include <regex.h>
#include <stdlib.h>
#include <string.h>
#include <wchar.h>

// The matchers take NUL for the end. No text contains this noncharacter.
enum { kEmbeddedNul = 0x10ffff };

// Null without REG_STARTEND.
static _Thread_local const char *range_end;
static _Thread_local regoff_t range_start;

static int Decode(wchar_t *character, const char *bytes) {
  if (!range_end) return mbtowc(character, bytes, MB_LEN_MAX);
  if (bytes < range_end && *bytes != '\0') return mbtowc(character, bytes, range_end - bytes);
  *character = bytes < range_end ? kEmbeddedNul : L'\0';
  return bytes < range_end;
}

// The character in front of the range, on which `^` and the boundaries of words depend.
static wchar_t Context(const char *string) {
  wchar_t character;
  for (int size = 1; size <= MB_LEN_MAX && size <= range_start; ++size) {
    if (mbtowc(&character, string + range_start - size, size) == size) return character;
  }
  return kEmbeddedNul;
}

static int CompareReference(const char *group, const char *bytes, size_t size) {
  if (!range_end) return strncmp(group, bytes, size);
  return size > (size_t)(range_end - bytes) || memcmp(group, bytes, size) != 0;
}

// The first read of a matcher moves its variables to the start of the range.
#define mbtowc(character, bytes, size)                                       \
  (range_start > 0 && (bytes) == string                                      \
       ? (void)(prev_c = Context(string), pos = range_start, (bytes) += pos) \
       : (void)0,                                                            \
   Decode((wchar_t *)(character), bytes))
// The parallel matcher then sets `pos` to 0, and enters its loop. Other functions have no `pos`.
static _Thread_local regoff_t pos;
#define while(condition) while ((void)(pos == 0 && (pos = range_start)), (condition))
#define strncmp CompareReference
#define regexec Match
static int Match(const regex_t *, const char *, size_t, regmatch_t *, int);
// The analyzer cannot know what regcomp guarantees.
#ifndef __clang_analyzer__
#include <src/regex/regexec.c>
#endif
#undef regexec
#undef while

int regexec(const regex_t *restrict pattern, const char *restrict string, size_t count,
            regmatch_t matches[restrict], int flags) {
  range_start = 0;
  range_end = NULL;
  if (flags & REG_STARTEND) {
    if (matches[0].rm_so < 0 || matches[0].rm_so > matches[0].rm_eo) return REG_NOMATCH;
    range_start = matches[0].rm_so;
    range_end = string + matches[0].rm_eo;
  }
  return Match(pattern, string, count, matches, flags);
}
