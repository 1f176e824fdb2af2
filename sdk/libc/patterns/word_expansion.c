#include "word_expansion.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <wordexp.h>

#include "../behavior/behavior.h"
#include "home.h"
#include "match.h"
#include "word_arithmetic.h"
#include "word_command.h"
#include "word_fields.h"

// The number of the program's arguments, followed by them.
extern hidden long *__initial_stack;

// Limits the use of the stack.
enum { kMaxDepth = 100 };

struct Expander {
  const char *at;
  struct Text *marked;
  struct Variables variables;
  int flags, error, depth;
  bool skips;  // Only parse: there is no output, and there are no effects.
};

static void TakeUntil(struct Expander *expander, char closer, bool quoted);

static void Fail(struct Expander *expander, int error) {
  if (!expander->error) expander->error = error;
  expander->at = "";
  expander->skips = true;
}

static void Release(struct Expander *expander, struct Text *text) {
  if (text->failed) Fail(expander, WRDE_NOSPACE);
  free(text->bytes);
}

static void Put(struct Expander *expander, enum Origin origin, char byte) {
  const struct Marked marked = {(char)origin, byte};
  if (!expander->skips) __text_add(expander->marked, (const char *)&marked, sizeof marked);
}

static void PutResult(struct Expander *expander, const char *bytes, size_t count, bool quoted) {
  for (size_t i = 0; i < count; ++i) Put(expander, quoted ? kQuoted : kExpanded, bytes[i]);
}

// Like TakeUntil, but the expansion goes to `text`.
static void Capture(struct Expander *expander, char closer, bool quoted, bool as_pattern,
                    struct Text *text) {
  const size_t start = expander->marked->length;
  TakeUntil(expander, closer, quoted);
  __unmark(expander->marked, start, as_pattern, text);
  __text_truncate(expander->marked, start);
  if (text->failed || expander->marked->failed) Fail(expander, WRDE_NOSPACE);
}

// ---- Commands and arithmetic ----

// Releases `command`.
static void PutOutput(struct Expander *expander, struct Text *command, bool quoted) {
  struct Text output = {0};
  if (!expander->skips && !command->failed) {
    const int error =
        expander->flags & WRDE_NOCMD
            ? WRDE_CMDSUB
            : __run_command(StringOf(command), &expander->variables, expander->flags, &output);
    if (error) Fail(expander, error);
  }
  PutResult(expander, output.bytes, output.length, quoted);
  Release(expander, &output);
  Release(expander, command);
}

// With WRDE_NOCMD, glibc rejects a command before it looks for its end.
static void FailUnclosedCommand(struct Expander *expander) {
  Fail(expander, expander->flags & WRDE_NOCMD ? WRDE_CMDSUB : WRDE_SYNTAX);
}

static void TakeBackquoted(struct Expander *expander, bool quoted) {
  struct Text command = {0};
  const char *at = expander->at;
  for (; *at && *at != '`'; ++at) {
    if (*at == '\\' && at[1] && strchr(quoted ? "$`\\\"" : "$`\\", at[1])) ++at;
    __text_add(&command, at, 1);
  }
  expander->at = at + 1;
  if (!*at) FailUnclosedCommand(expander);
  PutOutput(expander, &command, quoted);
}

static void TakeArithmetic(struct Expander *expander, char closer, bool quoted) {
  struct Text expression = {0}, value = {0};
  Capture(expander, closer, true, false, &expression);
  const int error =
      expander->skips ? 0
                      : __evaluate_arithmetic(StringOf(&expression), &expander->variables, &value);
  if (error) Fail(expander, error);
  PutResult(expander, value.bytes, value.length, quoted);
  Release(expander, &expression);
  Release(expander, &value);
}

// After "$(". "$((a);(b))" is a command.
static void TakeParenthesized(struct Expander *expander, bool quoted) {
  const char *start = expander->at;
  const char *inner_end = *start == '(' ? __end_of_command(start + 1) : NULL;
  if (*start == '(' && (!inner_end || inner_end[1] == ')')) {
    ++expander->at;
    TakeArithmetic(expander, ')', quoted);
    if (*expander->at++ != ')') Fail(expander, WRDE_SYNTAX);
    return;
  }
  const char *end = __end_of_command(start);
  if (!end) {
    FailUnclosedCommand(expander);
    return;
  }
  struct Text command = {0};
  __text_add(&command, start, end - start);
  expander->at = end + 1;
  PutOutput(expander, &command, quoted);
}

// ---- Parameters ----

struct Parameter {
  struct Text name, value;
  bool is_set;
};

static size_t CountArguments(void) { return __initial_stack[0] > 0 ? __initial_stack[0] - 1 : 0; }

// The program may have cleared entries of its argv.
static const char *Argument(size_t index) {
  const char *argument = ((char **)__initial_stack)[1 + index];
  return argument ? argument : "";
}

static bool IsAllArguments(const struct Parameter *parameter) {
  const char first = *StringOf(&parameter->name);
  return first == '@' || first == '*';
}

static size_t MeasureParameter(const char *at, bool in_braces) {
  const size_t digits = strspn(at, "0123456789");
  if (digits > 0) return in_braces ? digits : 1;
  return *at && strchr(__glibc_behavior ? "@*#$" : "@*#$?", *at) ? 1 : __measure_name(at);
}

static struct Parameter TakeParameter(struct Expander *expander, size_t length) {
  struct Parameter parameter = {.is_set = true};
  __text_add(&parameter.name, expander->at, length);
  expander->at += length;
  if (expander->skips) return parameter;
  const char *name = StringOf(&parameter.name);
  if (IsAllArguments(&parameter)) {
    const char *separator = *name == '*' ? __field_separators() : " ";
    for (size_t i = 1; i <= CountArguments(); ++i) {
      if (i > 1 && *separator) __text_add(&parameter.value, separator, 1);
      __text_add_string(&parameter.value, Argument(i));
    }
  } else if (*name == '#' || *name == '$') {
    __text_add_number(&parameter.value, *name == '#' ? (long long)CountArguments() : getpid());
  } else if (*name == '?') {
    __text_add_number(&parameter.value, 0);
  } else {
    const char *value = NULL;
    if (__measure_name(name) > 0) {
      value = __get_variable(&expander->variables, name);
    } else {
      const unsigned long index = strtoul(name, NULL, 10);
      if (index <= CountArguments()) value = Argument(index);
    }
    parameter.is_set = value;
    if (value) __text_add_string(&parameter.value, value);
  }
  return parameter;
}

static void ReleaseParameter(struct Expander *expander, struct Parameter *parameter) {
  Release(expander, &parameter->name);
  Release(expander, &parameter->value);
}

static void RequireSet(struct Expander *expander, const struct Parameter *parameter) {
  if (!parameter->is_set && (expander->flags & WRDE_UNDEF)) Fail(expander, WRDE_BADVAL);
}

static void PutValue(struct Expander *expander, const struct Parameter *parameter, bool quoted) {
  RequireSet(expander, parameter);
  if (!IsAllArguments(parameter) || (quoted && *parameter->name.bytes == '*')) {
    PutResult(expander, parameter->value.bytes, parameter->value.length, quoted);
    return;
  }
  for (size_t i = 1; i <= CountArguments(); ++i) {
    if (i > 1) Put(expander, kBreak, ' ');
    if (quoted) Put(expander, kQuoted, '\0');
    PutResult(expander, Argument(i), strlen(Argument(i)), quoted);
  }
}

// At the operator of "${name#pattern}", "##", "%" or "%%".
static void TakeRemoval(struct Expander *expander, const struct Parameter *parameter, bool quoted) {
  const char operation = *expander->at++;
  const bool longest = *expander->at == operation, from_start = operation == '#';
  expander->at += longest;
  RequireSet(expander, parameter);
  struct Text pattern = {0};
  Capture(expander, '}', false, true, &pattern);
  const char *value = StringOf(&parameter->value);
  const size_t length = parameter->value.length;
  size_t removed = 0;
  for (size_t i = 0; i <= length; ++i) {
    const size_t count = longest ? length - i : i;
    const char *cut = value + (from_start ? count : length - count);
    if (MB_CUR_MAX > 1 && cut != value && (*cut & 0xc0) == 0x80) continue;  // Inside a character.
    if (__match_pattern(StringOf(&pattern), from_start ? value : cut, count, 0) == 0) {
      removed = count;
      break;
    }
  }
  PutResult(expander, value + (from_start ? removed : 0), length - removed, quoted);
  Release(expander, &pattern);
}

// After "${name=", if the parameter has no value.
static void TakeAssignment(struct Expander *expander, const char *name, bool quoted) {
  struct Text value = {0};
  Capture(expander, '}', quoted, false, &value);
  if (!expander->skips && __measure_name(name) > 0 &&
      !__set_variable(&expander->variables, name, StringOf(&value))) {
    Fail(expander, WRDE_NOSPACE);
  }
  PutResult(expander, value.bytes, value.length, quoted);
  Release(expander, &value);
}

// After "${name?", if the parameter has no value.
static void TakeComplaint(struct Expander *expander, const char *name, bool quoted) {
  struct Text message = {0};
  __text_add_string(&message, name);
  __text_add_string(&message, ": ");
  if (*expander->at == '}') __text_add_string(&message, "parameter has no value");
  Capture(expander, '}', quoted, false, &message);
  __text_add_string(&message, "\n");
  if (!expander->skips) {
    (void)!write(STDERR_FILENO, message.bytes, message.length);
    if (!__glibc_behavior) Fail(expander, WRDE_SYNTAX);
  }
  Release(expander, &message);
}

// At the operator of "${name-word}", "=", "?" or "+", or at the colon before it.
static void TakeCondition(struct Expander *expander, const struct Parameter *parameter,
                          bool quoted) {
  const bool has_colon = *expander->at == ':';
  const char operation = expander->at[has_colon];
  if (!operation || !strchr("-=?+", operation)) {
    Fail(expander, WRDE_SYNTAX);
    return;
  }
  expander->at += has_colon + 1;
  if (__glibc_behavior) RequireSet(expander, parameter);
  const bool has_value = has_colon ? parameter->value.length > 0 : parameter->is_set;
  if (has_value != (operation == '+')) {
    if (has_value) PutValue(expander, parameter, quoted);
    const bool skipped = expander->skips;
    expander->skips = true;
    TakeUntil(expander, '}', quoted);
    expander->skips = skipped || expander->error;
  } else if (operation == '=') {
    TakeAssignment(expander, StringOf(&parameter->name), quoted);
  } else if (operation == '?') {
    TakeComplaint(expander, StringOf(&parameter->name), quoted);
  } else {
    TakeUntil(expander, '}', quoted);
  }
}

// After "${".
static void TakeBraced(struct Expander *expander, bool quoted) {
  const bool wants_length = *expander->at == '#' && MeasureParameter(expander->at + 1, true) > 0;
  expander->at += wants_length;
  const size_t length = MeasureParameter(expander->at, true);
  if (length == 0 || (wants_length && expander->at[length] != '}')) {
    Fail(expander, WRDE_SYNTAX);
    return;
  }
  struct Parameter parameter = TakeParameter(expander, length);
  if (*expander->at == '#' || *expander->at == '%') {
    TakeRemoval(expander, &parameter, quoted);
  } else if (*expander->at != '}') {
    TakeCondition(expander, &parameter, quoted);
  } else if (wants_length) {
    ++expander->at;
    RequireSet(expander, &parameter);
    const size_t count = IsAllArguments(&parameter) ? CountArguments() : parameter.value.length;
    __text_truncate(&parameter.value, 0);
    __text_add_number(&parameter.value, (long long)count);
    PutResult(expander, parameter.value.bytes, parameter.value.length, quoted);
  } else {
    ++expander->at;
    PutValue(expander, &parameter, quoted);
  }
  ReleaseParameter(expander, &parameter);
}

// ---- Words ----

// After "$".
static void TakeDollar(struct Expander *expander, bool quoted) {
  const size_t length = MeasureParameter(expander->at, false);
  if (length > 0) {
    struct Parameter parameter = TakeParameter(expander, length);
    PutValue(expander, &parameter, quoted);
    ReleaseParameter(expander, &parameter);
    return;
  }
  const char opener = *expander->at++;
  if (opener == '{') {
    TakeBraced(expander, quoted);
  } else if (opener == '(') {
    TakeParenthesized(expander, quoted);
  } else if (opener == '[' && __glibc_behavior) {
    TakeArithmetic(expander, ']', quoted);
  } else {
    --expander->at;
    Put(expander, kQuoted, '$');
  }
}

// After "~". The tilde stays if the name is unknown, or is not plain text.
static void TakeTilde(struct Expander *expander) {
  const size_t length = strcspn(expander->at, "/: \t\n}\\'\"$`|&;<>(){");
  struct Text user = {0}, home = {0};
  __text_add(&user, expander->at, length);
  if (!expander->skips && strchr("/: \t\n}", expander->at[length]) &&
      __add_home(&home, StringOf(&user))) {
    expander->at += length;
    Put(expander, kQuoted, '\0');
    PutResult(expander, home.bytes, home.length, true);
  } else {
    Put(expander, kQuoted, '~');
  }
  Release(expander, &user);
  Release(expander, &home);
}

// glibc takes the first word for an assignment, such as "PATH=~/bin:~/sbin".
static bool StartsAssignedPath(const char *input, const char *word, const char *tilde) {
  return __glibc_behavior && (tilde[-1] == '=' || tilde[-1] == ':') &&
         word == input + strspn(input, " \t") && memchr(word, '=', tilde - word);
}

// After a backslash.
static void TakeEscaped(struct Expander *expander, char closer, bool quoted) {
  const char letter = *expander->at;
  if (!letter) {
    Fail(expander, WRDE_SYNTAX);
  } else if (quoted && letter != closer && !strchr("$`\"\\\n", letter)) {
    Put(expander, kQuoted, '\\');
  } else {
    ++expander->at;
    if (letter != '\n') Put(expander, kQuoted, letter);
  }
}

static void TakeSingleQuoted(struct Expander *expander) {
  const char *start = expander->at, *end = strchr(start, '\'');
  if (!end) {
    Fail(expander, WRDE_SYNTAX);
    return;
  }
  expander->at = end + 1;
  Put(expander, kQuoted, '\0');
  PutResult(expander, start, end - start, true);
}

// Expands the input up to `closer`, which is the null byte at the top level, and removes that.
static void TakeUntil(struct Expander *expander, char closer, bool quoted) {
  if (++expander->depth > kMaxDepth) Fail(expander, WRDE_NOSPACE);
  const char *start = expander->at, *word = start;
  size_t open_parentheses = 0;
  // musl leaves the input to a shell, which accepts braces and newlines at the end.
  const bool is_lenient = !__glibc_behavior && !(expander->flags & WRDE_NOCMD);
  while (*expander->at && (*expander->at != closer || open_parentheses > 0)) {
    const char *at = expander->at++;
    if (*at == '\\') {
      TakeEscaped(expander, closer, quoted);
    } else if (*at == '$') {
      TakeDollar(expander, quoted);
    } else if (*at == '`') {
      TakeBackquoted(expander, quoted);
    } else if (*at == '"') {
      Put(expander, kQuoted, '\0');
      TakeUntil(expander, '"', true);
    } else if (quoted) {
      if (closer == ')') open_parentheses += (*at == '(') - (*at == ')');
      Put(expander, kQuoted, *at);
    } else if (*at == '\'') {
      TakeSingleQuoted(expander);
    } else if (*at == '~' && (at == word || (!closer && StartsAssignedPath(start, word, at)))) {
      TakeTilde(expander);
    } else if (closer) {
      Put(expander, kExpanded, *at);
    } else if (*at == ' ' || *at == '\t') {
      Put(expander, kBreak, ' ');
      word = at + 1;
    } else if (*at == '#' && at == word && !__glibc_behavior) {
      expander->at += strcspn(expander->at, "\n");
    } else if (*at == '\n' && is_lenient && !at[strspn(at, " \t\n")]) {
      expander->at = "";
    } else if (strchr("\n|&;<>()", *at) || (strchr("{}", *at) && !is_lenient)) {
      Fail(expander, WRDE_BADCHAR);
    } else {
      Put(expander, kLiteral, *at);
    }
  }
  if (*expander->at) {
    ++expander->at;
  } else if (closer) {
    Fail(expander, WRDE_SYNTAX);
  }
  --expander->depth;
}

int __expand_words(const char *input, int flags, struct Text *marked) {
  struct Expander expander = {.at = input, .marked = marked, .flags = flags};
  // Malformed input must not run commands. A first pass therefore only parses, unless none can run.
  if (!(flags & WRDE_NOCMD)) {
    struct Expander parser = expander;
    parser.skips = true;
    TakeUntil(&parser, '\0', false);
    if (parser.error) return parser.error;
  }
  if (!__load_variables(&expander.variables)) Fail(&expander, WRDE_NOSPACE);
  TakeUntil(&expander, '\0', false);
  __free_variables(&expander.variables);
  return marked->failed ? WRDE_NOSPACE : expander.error;
}
