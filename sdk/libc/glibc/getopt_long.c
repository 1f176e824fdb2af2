#include <string.h>
#include <unistd.h>

#include "../options/same_option.h"
#include "options.h"

static bool Fits(const struct option *option, const char *text) {
  return strncmp(option->name, text, strcspn(text, "=")) == 0;
}

static bool IsRival(const struct option *option, const struct option *first, const char *text,
                    bool counts_aliases) {
  return Fits(option, text) && (counts_aliases || !IsSameOption(option, first));
}

// Returns the option that has the name, or else the first that begins with it, or null.
static const struct option *Find(const struct option *names, const char *text) {
  const struct option *first = NULL;
  for (; names->name; ++names) {
    if (!Fits(names, text)) continue;
    if (names->name[strcspn(text, "=")] == '\0') return names;
    if (!first) first = names;
  }
  return first;
}

static bool ComplainIfAmbiguous(const OptionCall *call, const struct option *first,
                                const char *prefix, const char *text) {
  if (first->name[strcspn(text, "=")] == '\0') return false;
  bool is_ambiguous = false;
  for (const struct option *each = first + 1; each->name; ++each) {
    if (!IsRival(each, first, text, call->is_long_only && prefix[1] != 'W')) continue;
    if (!is_ambiguous) {
      __complain_of_option(call, "%s: option '%s%s' is ambiguous; possibilities: '%s%s'",
                           call->words[0], prefix, text, prefix, first->name);
    }
    __complain_of_option(call, " '%s%s'", prefix, each->name);
    is_ambiguous = true;
  }
  if (is_ambiguous) __complain_of_option(call, "\n");
  return is_ambiguous;
}

static int TakeName(const OptionCall *call, const char *prefix, char *text) {
  const char *const program = call->words[0];
  const struct option *const option = Find(call->names, text);
  if (!option && prefix[1] == '\0' && strchr(call->letters, *text)) return kIsLetters;
  if (!option)
    __complain_of_option(call, "%s: unrecognized option '%s%s'\n", program, prefix, text);
  if (!option || ComplainIfAmbiguous(call, option, prefix, text)) {
    optopt = 0;
    return '?';
  }
  char *const equals = strchr(text, '=');
  const bool needs_word = !equals && option->has_arg == required_argument;
  if (equals ? option->has_arg == no_argument : needs_word && optind >= call->count) {
    __complain_of_option(call, "%s: option '%s%s' %s an argument\n", program, prefix, option->name,
                         equals ? "doesn't allow" : "requires");
    optopt = option->val;
    return !equals && *call->letters == ':' ? ':' : '?';
  }
  optarg = equals ? equals + 1 : needs_word ? call->words[optind++] : NULL;
  if (call->index) *call->index = option - call->names;
  if (!option->flag) return option->val;
  *option->flag = option->val;
  return 0;
}

int getopt_long(int count, char *const *words, const char *letters, const struct option *names,
                int *index) {
  return __next_option((OptionCall){count, (char **)words, letters, names, index, false, TakeName});
}

int getopt_long_only(int count, char *const *words, const char *letters, const struct option *names,
                     int *index) {
  return __next_option((OptionCall){count, (char **)words, letters, names, index, true, TakeName});
}
