#define _GNU_SOURCE
#include <getopt.h>
#include <string.h>

#include "same_option.h"

static __typeof(getopt_long) TakeOption;
#define getopt_long TakeOption
#include <src/misc/getopt_long.c>  // NOLINT(bugprone-suspicious-include)
#undef getopt_long

// Returns the first of several names of one option if `text` abbreviates just those, or else -1.
static int FindAlias(const char *text, const struct option *names) {
  const size_t size = strcspn(text, "=");
  int first = -1;
  for (int i = 0; names[i].name; ++i) {
    if (strncmp(names[i].name, text, size) != 0) continue;
    if (names[i].name[size] == '\0') return -1;
    if (first < 0) first = i;
    if (!IsSameOption(&names[first], &names[i])) return -1;
  }
  return first;
}

int getopt_long(int count, char *const *words, const char *letters, const struct option *names,
                int *index) {
  int next = optind == 0 || __optreset ? 1 : optind;
  while (next < count && words[next] && (words[next][0] != '-' || words[next][1] == '\0')) ++next;
  const bool is_long = names && next < count && words[next] && words[next][1] == '-';
  const int alias = is_long ? FindAlias(words[next] + 2, names) : -1;
  if (alias < 0) return TakeOption(count, words, letters, names, index);
  int found = -1;
  const int result =
      TakeOption(count, words, letters, (struct option[]){names[alias], {0}}, &found);
  if (index && found == 0) *index = alias;
  return result;
}
