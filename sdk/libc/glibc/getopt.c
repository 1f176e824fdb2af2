// Finds options behind operands, and moves the operands to the end as it goes on.
#define _GNU_SOURCE
#include <pthread.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "options.h"

char *optarg;
int optind = 1;
int opterr = 1;
int optopt = '?';
weak int optreset;

static struct {
  bool has_begun;
  // The rest of a word with several letters, and the place of that word.
  char *letters;
  char **word;
  // The operands that have been skipped.
  int first_operand;
  int after_operands;
} scan;

void __complain_of_option(const OptionCall *call, const char *format, ...) {
  if (!opterr || *call->letters == ':') return;
  int state;
  pthread_setcancelstate(PTHREAD_CANCEL_DISABLE, &state);
  va_list list;
  va_start(list, format);
  vfprintf(stderr, format, list);
  va_end(list);
  pthread_setcancelstate(state, NULL);
}

static void Reverse(char **first, char **end) {
  for (; first + 1 < end; ++first) {
    char *const word = *first;
    *first = *--end;
    *end = word;
  }
}

// Puts the options that have been taken since the last operands before those.
static void MoveOperands(char **words) {
  Reverse(words + scan.first_operand, words + scan.after_operands);
  Reverse(words + scan.after_operands, words + optind);
  Reverse(words + scan.first_operand, words + optind);
  scan.first_operand += optind - scan.after_operands;
  scan.after_operands = optind;
}

static bool IsOperand(const char *word) { return word[0] != '-' || word[1] == '\0'; }

// Returns false if no options are left. `optind` is then at the first operand.
static bool FindWord(const OptionCall *call, bool skips_operands) {
  // The program may have moved optind back.
  if (scan.after_operands > optind) scan.after_operands = optind;
  if (scan.first_operand > optind) scan.first_operand = optind;
  if (skips_operands) {
    MoveOperands(call->words);
    while (optind < call->count && IsOperand(call->words[optind])) ++optind;
    scan.after_operands = optind;
  }
  if (optind < call->count && strcmp(call->words[optind], "--") == 0) {
    ++optind;
    MoveOperands(call->words);
    scan.after_operands = optind = call->count;
  }
  if (optind < call->count) return true;
  if (scan.first_operand != scan.after_operands) optind = scan.first_operand;
  return false;
}

static int TakeLetter(const OptionCall *call) {
  const char letter = *scan.letters++;
  char *const rest = scan.letters;
  const char *const entry = letter == ':' || letter == ';' ? NULL : strchr(call->letters, letter);
  const bool is_name = entry && letter == 'W' && entry[1] == ';' && call->names;
  const bool takes_argument = is_name || (entry && entry[1] == ':');
  if (takes_argument || *rest == '\0') {
    scan.letters = NULL;
    ++optind;
  }
  if (!entry) {
    __complain_of_option(call, "%s: invalid option -- '%c'\n", call->words[0], letter);
    optopt = letter;  // NOLINT(bugprone-signed-char-misuse): it is negative in glibc, too.
    return '?';
  }
  if (!takes_argument || (*rest == '\0' && !is_name && entry[2] == ':')) return letter;
  if (*rest == '\0' && optind >= call->count) {
    __complain_of_option(call, "%s: option requires an argument -- '%c'\n", call->words[0], letter);
    optopt = (unsigned char)letter;
    return *call->letters == ':' ? ':' : '?';
  }
  char *const argument = *rest != '\0' ? rest : call->words[optind++];
  if (is_name) return call->take_name(call, "-W ", argument);
  optarg = argument;
  return letter;
}

int __next_option(OptionCall call) {
  if (call.count < 1) return -1;
  optarg = NULL;
  if (!scan.has_begun) optopt = 0;
  if (!scan.has_begun || optind == 0 || optreset) {
    if (optind == 0 || optreset) optind = 1;
    optreset = 0;
    scan = (__typeof(scan)){true, .first_operand = optind, .after_operands = optind};
  }
  const char order = *call.letters == '+' || *call.letters == '-' ? *call.letters++ : '\0';
  if (scan.letters && scan.word == call.words + optind) return TakeLetter(&call);

  scan.letters = NULL;
  if (optind > call.count || !FindWord(&call, !order && !getenv("POSIXLY_CORRECT"))) return -1;
  char *const word = call.words[optind];
  if (IsOperand(word)) {
    if (order != '-') return -1;
    optarg = call.words[optind++];
    return 1;
  }
  const bool has_two_dashes = word[1] == '-';
  if (call.names && (has_two_dashes ||
                     (call.is_long_only && (word[2] != '\0' || !strchr(call.letters, word[1]))))) {
    ++optind;
    const int result =
        call.take_name(&call, has_two_dashes ? "--" : "-", word + 1 + has_two_dashes);
    if (result != kIsLetters) return result;
    --optind;
  }
  scan.letters = word + 1;
  scan.word = call.words + optind;
  return TakeLetter(&call);
}

int getopt(int count, char *const words[], const char *letters) {
  return __next_option((OptionCall){.count = count, .words = (char **)words, .letters = letters});
}

weak_alias(getopt, __posix_getopt);
