#include "match.h"

#include <fnmatch.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <wctype.h>

#include "../behavior/behavior.h"

// A byte that is no character counts as this surrogate plus its value, and so is in no class.
enum { kRawByte = 0xdf00 };
static const wint_t kNoLetter = (wint_t)-1;

struct Span {
  const char *at, *end;
};

struct Matcher {
  struct Span pattern, text;
  int flags;
  bool multibyte, out_of_memory;
  // For each offset of a group and each offset in the text, the end of the last text that failed.
  const char **failures;
  size_t group_attempts;
};

// Removes the first character of a span that is not empty.
static inline wint_t Take(const struct Matcher *matcher, struct Span *span) {
  const unsigned char byte = *span->at++;
  if (byte < 0x80) return byte;
  wchar_t wide = 0;
  const int size = matcher->multibyte ? mbtowc(&wide, span->at - 1, span->end - span->at + 1) : -1;
  if (size < 0) return kRawByte + byte;
  span->at += size - 1;
  return wide;
}

static bool StartsWith(struct Span span, char first, char second) {
  return span.end - span.at >= 2 && span.at[0] == first && span.at[1] == second;
}

static inline bool AreEqual(const struct Matcher *matcher, wint_t one, wint_t other) {
  if (one == other) return true;
  if (!(matcher->flags & FNM_CASEFOLD)) return false;
  return towlower(one) == towlower(other) || (!__glibc_behavior && one == towupper(other));
}

// ---- Bracket expressions ----

enum Verdict { kNotMember, kMember, kMalformed, kUnclosed };

// Removes "[:name:]" if `set` starts with it. `*class` is 0 for an unknown name.
static bool TakeClass(struct Span *set, wctype_t *class) {
  if (!StartsWith(*set, '[', ':')) return false;
  const char *start = set->at + 2;
  struct Span rest = {start, set->end};
  while (rest.at < rest.end && *rest.at >= 'a' && *rest.at <= 'z') ++rest.at;
  if (!StartsWith(rest, ':', ']')) return false;
  char name[8] = "";
  const size_t length = rest.at - start;
  if (length < sizeof name) memcpy(name, start, length);
  *class = wctype(name);
  set->at = rest.at + 2;
  return true;
}

// Removes "[=x=]" if `set` starts with it. In our locales, only x is equivalent to x.
static bool TakeEquivalent(const struct Matcher *matcher, struct Span *set, wint_t *letter) {
  if (!StartsWith(*set, '[', '=') || set->end - set->at < 5) return false;
  struct Span rest = {set->at + 2, set->end};
  *letter = Take(matcher, &rest);
  if (!StartsWith(rest, '=', ']')) return false;
  set->at = rest.at + 2;
  return true;
}

// Removes a character, an escaped one or "[.x.]". Returns kNoLetter for a malformed collating
// symbol.
static wint_t TakeEndpoint(const struct Matcher *matcher, struct Span *set, bool escapes) {
  if (StartsWith(*set, '[', '.')) {
    struct Span name = {set->at + 2, set->at + 2};
    while (name.end < set->end && !StartsWith((struct Span){name.end, set->end}, '.', ']')) {
      ++name.end;
    }
    if (name.end == set->end) {
      ++set->at;
      return kNoLetter;
    }
    set->at = name.end + 2;
    const wint_t letter = name.at < name.end ? Take(matcher, &name) : kNoLetter;
    return name.at == name.end ? letter : kNoLetter;
  }
  // By default, a backslash that has nothing to escape is a member, as in "[\/]".
  if (escapes && *set->at == '\\' && set->end - set->at > 1 &&
      (__glibc_behavior || strchr("[]!^-\\", set->at[1]))) {
    ++set->at;
  }
  return Take(matcher, set);
}

static bool IsInRange(const struct Matcher *matcher, wint_t letter, wint_t low, wint_t high) {
  if (!(matcher->flags & FNM_CASEFOLD)) return low <= letter && letter <= high;
  const wint_t lower = towlower(letter), upper = towupper(letter);
  if (towlower(low) <= lower && lower <= towlower(high)) return true;
  return !__glibc_behavior && ((low <= lower && lower <= high) || (low <= upper && upper <= high));
}

// Removes one element of a set, and compares `letter` with it. `is_known` says that an earlier
// element has it.
static enum Verdict TakeElement(const struct Matcher *matcher, struct Span *set, wint_t letter,
                                bool escapes, bool is_known) {
  wctype_t class = 0;
  wint_t low = 0;
  bool found = false;
  if (TakeClass(set, &class)) {
    if (!class) return kMalformed;
    found = iswctype(letter, class) ||
            (!__glibc_behavior && (matcher->flags & FNM_CASEFOLD) &&
             (iswctype(towlower(letter), class) || iswctype(towupper(letter), class)));
  } else if (TakeEquivalent(matcher, set, &low)) {
    found = letter == low;
  } else {
    const bool is_symbol = StartsWith(*set, '[', '.');
    // By default, the backslash of "\!", "\^" and "\-" is also a member.
    const bool is_backslash = letter == '\\' && !__glibc_behavior && *set->at == '\\' &&
                              set->end - set->at > 1 && strchr("!^-", set->at[1]);
    low = TakeEndpoint(matcher, set, escapes);
    if (low == kNoLetter) return kMalformed;
    if (set->end - set->at >= 2 && set->at[0] == '-' && set->at[1] != ']') {
      ++set->at;
      // A class that ends a range stays an element. glibc takes it apart until it has a member.
      struct Span rest = *set;
      const bool keeps_class = (is_known || !__glibc_behavior) && TakeClass(&rest, &class);
      const wint_t high = keeps_class ? '[' : TakeEndpoint(matcher, set, escapes);
      if (high == kNoLetter) return kMalformed;
      found = IsInRange(matcher, letter, low, high) || (!__glibc_behavior && letter == low);
    } else {
      found = is_symbol ? letter == low : AreEqual(matcher, low, letter);
    }
    found |= is_backslash;
  }
  return found ? kMember : kNotMember;
}

static enum Verdict ReadSet(const struct Matcher *matcher, struct Span *pattern, wint_t letter,
                            bool escapes) {
  struct Span set = {pattern->at + 1, pattern->end};
  const bool negated = set.at < set.end && (*set.at == '!' || *set.at == '^');
  set.at += negated;
  enum Verdict verdict = kNotMember;
  for (const char *first = set.at; set.at < set.end;) {
    if (*set.at == ']' && set.at != first) {
      pattern->at = set.at + 1;
      if (verdict == kMalformed) return kMalformed;
      return (verdict == kMember) != negated ? kMember : kNotMember;
    }
    const enum Verdict element = TakeElement(matcher, &set, letter, escapes, verdict == kMember);
    if (verdict == kNotMember && (element == kMember || __glibc_behavior)) verdict = element;
  }
  return verdict == kMalformed ? kMalformed : kUnclosed;
}

// Compares `letter` with the bracket expression that starts `pattern`, and removes it if closed.
static enum Verdict TakeSet(const struct Matcher *matcher, struct Span *pattern, wint_t letter) {
  const bool escapes = !(matcher->flags & FNM_NOESCAPE);
  const enum Verdict verdict = ReadSet(matcher, pattern, letter, escapes);
  // By default, "[\]" matches a backslash.
  const bool retry = verdict == kUnclosed && escapes && !__glibc_behavior;
  return retry ? ReadSet(matcher, pattern, letter, false) : verdict;
}

// ---- The groups of FNM_EXTMATCH, such as "+(a|b)" ----

static bool Matches(struct Matcher *matcher, struct Span pattern, struct Span text, bool is_whole);

static bool StartsGroup(struct Span pattern) {
  return pattern.end - pattern.at >= 2 && pattern.at[1] == '(' && strchr("?*+@!", *pattern.at);
}

// The "|" or ")" after the alternative that starts `pattern`, or null.
static const char *EndOfAlternative(const struct Matcher *matcher, struct Span pattern) {
  for (size_t depth = 0; pattern.at < pattern.end;) {
    const char *at = pattern.at;
    if (depth == 0 && (*at == '|' || *at == ')')) return at;
    if (*at == ')') --depth;
    if (StartsGroup(pattern)) ++depth;
    if (*at == '[') TakeSet(matcher, &pattern, 0);
    const bool escape = *at == '\\' && !(matcher->flags & FNM_NOESCAPE) && at + 1 < pattern.end;
    if (pattern.at == at) pattern.at += escape ? 2 : 1;
  }
  return NULL;
}

// The ")" of the group that starts `pattern`, or null.
static const char *EndOfGroup(const struct Matcher *matcher, struct Span pattern) {
  if (!StartsGroup(pattern)) return NULL;
  const char *end = pattern.at + 1;
  do {
    end = EndOfAlternative(matcher, (struct Span){end + 1, pattern.end});
  } while (end && *end == '|');
  return end;
}

static bool MatchesAlternative(struct Matcher *matcher, struct Span group, struct Span text) {
  for (const char *at = group.at + 2; at < group.end;) {
    const char *end = EndOfAlternative(matcher, (struct Span){at, group.end});
    if (!end) break;
    if (Matches(matcher, (struct Span){at, end}, text, false)) return true;
    at = end + 1;
  }
  return false;
}

// The entry of `failures`, or null. An easy match does not pay for the table.
static const char **FailureAt(struct Matcher *matcher, const char *group, const char *text) {
  enum { kTableAfter = 256, kMaxEntries = 1 << 22 };
  const size_t rows = matcher->pattern.end - matcher->pattern.at;
  const size_t columns = matcher->text.end - matcher->text.at + 1;
  if (++matcher->group_attempts == kTableAfter && columns <= kMaxEntries / rows) {
    matcher->failures = (const char **)calloc(rows * columns, sizeof *matcher->failures);
  }
  if (!matcher->failures) return NULL;
  return &matcher->failures[(group - matcher->pattern.at) * columns + (text - matcher->text.at)];
}

// Matches `group` and then `rest`. Each position at which the group can end is tried only once.
static bool MatchesGroup(struct Matcher *matcher, struct Span group, struct Span rest,
                         struct Span text, bool is_whole) {
  const char **failure = FailureAt(matcher, group.at, text.at);
  if (failure && *failure == text.end) return false;
  const char kind = *group.at;
  const size_t length = text.end - text.at;
  bool *can_end = calloc(length + 1, sizeof *can_end);
  if (!can_end) {
    matcher->out_of_memory = true;
    return false;
  }
  can_end[0] = kind == '?' || kind == '*';
  bool found = false;
  for (size_t start = 0; start <= length && !found; ++start) {
    if (start == 0 || (can_end[start] && (kind == '*' || kind == '+'))) {
      for (struct Span after = {text.at + start, text.end};; Take(matcher, &after)) {
        const struct Span taken = {text.at + start, after.at};
        bool *end = &can_end[after.at - text.at];
        *end = *end || MatchesAlternative(matcher, group, taken) != (kind == '!');
        if (after.at == after.end) break;
      }
    }
    const struct Span after = {text.at + start, text.end};
    found = can_end[start] && Matches(matcher, rest, after, is_whole);
  }
  free(can_end);
  if (failure && !found) *failure = text.end;
  return found;
}

// ---- Patterns ----

static inline bool IsLeadingPeriod(const struct Matcher *matcher, struct Span text) {
  return (matcher->flags & FNM_PERIOD) && text.at < text.end && *text.at == '.' &&
         (text.at == matcher->text.at || ((matcher->flags & FNM_PATHNAME) && text.at[-1] == '/'));
}

static inline bool IsSeparator(const struct Matcher *matcher, struct Span text) {
  return (matcher->flags & FNM_PATHNAME) && *text.at == '/';
}

// Removes one character of the text, and the part of the pattern that must match it.
static bool TakeOne(const struct Matcher *matcher, struct Span *pattern, struct Span *text) {
  if (text->at == text->end) return false;
  const struct Span before = *text;
  const wint_t letter = Take(matcher, text);
  const char first = *pattern->at;
  if (first == '?' || first == '[') {
    if (IsSeparator(matcher, before) || IsLeadingPeriod(matcher, before)) return false;
    const enum Verdict verdict = first == '[' ? TakeSet(matcher, pattern, letter) : kMember;
    if (first == '?') ++pattern->at;
    if (verdict != kUnclosed) return verdict == kMember;
  } else if (first == '\\' && !(matcher->flags & FNM_NOESCAPE)) {
    if (pattern->end - pattern->at > 1) {
      ++pattern->at;
    } else if (__glibc_behavior) {
      return false;
    }
  }
  return AreEqual(matcher, Take(matcher, pattern), letter);
}

// A shortcut for a star: skips the text that cannot match `next`, if that is an ordinary character.
static void SkipTo(const struct Matcher *matcher, struct Span *text, char next) {
  if ((matcher->flags & FNM_CASEFOLD) || (next & 0x80) || strchr("*?[\\+@!", next)) return;
  while (text->at < text->end && *text->at != next && !IsSeparator(matcher, *text)) ++text->at;
}

// After a mismatch, only the last star takes another character: whatever an earlier star could
// take, the last one can too. Without groups, the time is therefore polynomial. `is_whole` is false
// in a group.
static bool Matches(struct Matcher *matcher, struct Span pattern, struct Span text, bool is_whole) {
  const char *after_star = NULL;
  struct Span untaken = text;
  for (;;) {
    const char *close = matcher->flags & FNM_EXTMATCH ? EndOfGroup(matcher, pattern) : NULL;
    if (close) {
      const struct Span group = {pattern.at, close + 1}, rest = {close + 1, pattern.end};
      if (MatchesGroup(matcher, group, rest, text, is_whole)) return true;
    } else if (pattern.at == pattern.end) {
      if (text.at == text.end) return true;
      if (is_whole && (matcher->flags & FNM_LEADING_DIR) && *text.at == '/') return true;
    } else if (*pattern.at != '*') {
      if (TakeOne(matcher, &pattern, &text)) continue;
    } else if (!IsLeadingPeriod(matcher, text)) {
      after_star = ++pattern.at;
      if (pattern.at == pattern.end && !(matcher->flags & FNM_PATHNAME)) return true;
      untaken = text;
      continue;
    }
    if (!after_star || untaken.at == untaken.end || IsSeparator(matcher, untaken)) return false;
    Take(matcher, &untaken);
    if (after_star < pattern.end) SkipTo(matcher, &untaken, *after_star);
    pattern.at = after_star;
    text = untaken;
  }
}

static bool HasRawByte(const struct Matcher *matcher, struct Span span) {
  while (span.at < span.end) {
    if ((Take(matcher, &span) & ~0xff) == kRawByte) return true;
  }
  return false;
}

static bool MatchesWhole(struct Matcher *matcher) {
  const bool found = Matches(matcher, matcher->pattern, matcher->text, true);
  free((void *)matcher->failures);
  matcher->failures = NULL;
  matcher->group_attempts = 0;
  return found;
}

int __match_pattern(const char *pattern, const char *text, size_t length, int flags) {
  const struct Span wanted = {pattern, pattern + strlen(pattern)}, given = {text, text + length};
  struct Matcher matcher = {
      .pattern = wanted, .text = given, .flags = flags, .multibyte = MB_CUR_MAX > 1};
  bool found = MatchesWhole(&matcher);
  // glibc compares bytes if either string is not valid UTF-8. By default, either match counts.
  if (matcher.multibyte && (!found || __glibc_behavior) &&
      (HasRawByte(&matcher, wanted) || HasRawByte(&matcher, given))) {
    matcher.multibyte = false;
    found = MatchesWhole(&matcher);
  }
  if (matcher.out_of_memory) return -1;
  return found ? 0 : FNM_NOMATCH;
}
