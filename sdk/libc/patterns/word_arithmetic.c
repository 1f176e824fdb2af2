#include "word_arithmetic.h"

#include <ctype.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <wordexp.h>

// Limits the use of the stack.
enum { kMaxDepth = 500 };

struct Parser {
  const char *at;
  struct Variables *variables;
  int error, depth;
  bool skips;  // In an operand that "&&", "||" or "?" does not evaluate.
};

struct Operator {
  char name[3];
  char precedence;
  bool assigns;  // Whether "=" may follow.
};

// Longer names come first.
static const struct Operator kOperators[] = {
    {"||", 1, false}, {"&&", 2, false}, {"==", 6, false}, {"!=", 6, false}, {"<=", 7, false},
    {">=", 7, false}, {"<<", 8, true},  {">>", 8, true},  {"|", 3, true},   {"^", 4, true},
    {"&", 5, true},   {"<", 7, false},  {">", 7, false},  {"+", 9, true},   {"-", 9, true},
    {"*", 10, true},  {"/", 10, true},  {"%", 10, true},
};

size_t __measure_name(const char *text) {
  size_t length = 0;
  if (isdigit((unsigned char)*text)) return 0;
  while (isalnum((unsigned char)text[length]) || text[length] == '_') ++length;
  return length;
}

static long long Fail(struct Parser *parser, int error) {
  if (!parser->error) parser->error = error;
  parser->at = "";
  return 0;
}

static const char *SkipSpace(const char *at) { return at + strspn(at, " \t\n"); }

static bool Accept(struct Parser *parser, char letter) {
  parser->at = SkipSpace(parser->at);
  if (*parser->at != letter) return false;
  ++parser->at;
  return true;
}

static const struct Operator *OperatorAt(const char *at) {
  for (size_t i = 0; i < sizeof kOperators / sizeof *kOperators; ++i) {
    if (strncmp(at, kOperators[i].name, strlen(kOperators[i].name)) == 0) return &kOperators[i];
  }
  return NULL;
}

// Results wrap around, as in shells.
static long long Apply(struct Parser *parser, const char *name, long long left, long long right) {
  const unsigned long long bits = left;
  switch (name[0]) {
    case '|':
      return name[1] ? left || right : left | right;
    case '&':
      return name[1] ? left && right : left & right;
    case '^':
      return left ^ right;
    case '=':
      return left == right;
    case '!':
      return left != right;
    case '<':
      if (name[1] == '<') return (long long)(bits << (right & 63));
      return name[1] ? left <= right : left < right;
    case '>':
      if (name[1] == '>') return left >> (right & 63);
      return name[1] ? left >= right : left > right;
    case '+':
      return (long long)(bits + right);
    case '-':
      return (long long)(bits - right);
    case '*':
      return (long long)(bits * right);
    default:
      if (right == 0) return parser->skips ? 0 : Fail(parser, WRDE_SYNTAX);
      if (right == -1) return name[0] == '/' ? (long long)-bits : 0;
      return name[0] == '/' ? left / right : left % right;
  }
}

static bool TakeNumber(const char **at, long long *number) {
  char *end = NULL;
  errno = 0;
  *number = strtoll(*at, &end, 0);
  const bool is_valid = end != *at && errno != ERANGE;
  *at = end;
  return is_valid;
}

static long long ValueOf(struct Parser *parser, const char *name) {
  const char *text = parser->skips ? NULL : __get_variable(parser->variables, name);
  long long value = 0;
  if (!text || !*SkipSpace(text)) return 0;
  return TakeNumber(&text, &value) && !*SkipSpace(text) ? value : Fail(parser, WRDE_SYNTAX);
}

static void Assign(struct Parser *parser, const char *name, long long value) {
  if (parser->skips || parser->error) return;
  struct Text text = {0};
  __text_add_number(&text, value);
  if (text.failed || !__set_variable(parser->variables, name, text.bytes))
    Fail(parser, WRDE_NOSPACE);
  free(text.bytes);
}

static long long TakeExpression(struct Parser *parser, int precedence, bool skips);

// A variable, or an assignment to it.
static long long TakeVariable(struct Parser *parser, size_t length) {
  char *name = strndup(parser->at, length);
  if (!name) return Fail(parser, WRDE_NOSPACE);
  parser->at = SkipSpace(parser->at + length);
  const struct Operator *operation = OperatorAt(parser->at);
  const char *equals = parser->at + (operation ? strlen(operation->name) : 0);
  long long value = 0;
  if (*equals == '=' && (!operation || operation->assigns)) {
    parser->at = equals + 1;
    value = TakeExpression(parser, 0, false);
    if (operation) value = Apply(parser, operation->name, ValueOf(parser, name), value);
    Assign(parser, name, value);
  } else {
    value = ValueOf(parser, name);
  }
  free(name);
  return value;
}

static long long TakeOperand(struct Parser *parser) {
  enum { kUnary = 11 };
  if (Accept(parser, '+')) return TakeExpression(parser, kUnary, false);
  if (Accept(parser, '-')) return Apply(parser, "-", 0, TakeExpression(parser, kUnary, false));
  if (Accept(parser, '~')) return ~TakeExpression(parser, kUnary, false);
  if (Accept(parser, '!')) return !TakeExpression(parser, kUnary, false);
  long long value = 0;
  if (Accept(parser, '(')) {
    value = TakeExpression(parser, 0, false);
    return Accept(parser, ')') ? value : Fail(parser, WRDE_SYNTAX);
  }
  const size_t length = __measure_name(parser->at);
  if (length > 0) return TakeVariable(parser, length);
  return TakeNumber(&parser->at, &value) ? value : Fail(parser, WRDE_SYNTAX);
}

// Takes operators of at least `precedence`. That of "?" is 0.
static long long TakeExpression(struct Parser *parser, int precedence, bool skips) {
  if (parser->depth == kMaxDepth) return Fail(parser, WRDE_NOSPACE);
  const bool skipped = parser->skips;
  parser->skips |= skips;
  ++parser->depth;
  long long value = TakeOperand(parser);
  for (;;) {
    parser->at = SkipSpace(parser->at);
    const struct Operator *operation = OperatorAt(parser->at);
    if (!operation || operation->precedence < precedence) break;
    parser->at += strlen(operation->name);
    const bool is_decided = strcmp(operation->name, value ? "||" : "&&") == 0;
    const long long right = TakeExpression(parser, operation->precedence + 1, is_decided);
    value = Apply(parser, operation->name, value, right);
  }
  if (precedence == 0 && Accept(parser, '?')) {
    const long long if_true = TakeExpression(parser, 0, !value);
    if (!Accept(parser, ':')) Fail(parser, WRDE_SYNTAX);
    const long long if_false = TakeExpression(parser, 0, value != 0);
    value = value ? if_true : if_false;
  }
  --parser->depth;
  parser->skips = skipped;
  return value;
}

int __evaluate_arithmetic(const char *expression, struct Variables *variables, struct Text *value) {
  struct Parser parser = {.at = SkipSpace(expression), .variables = variables};
  __text_add_number(value, *parser.at ? TakeExpression(&parser, 0, false) : 0);
  if (*parser.at) Fail(&parser, WRDE_SYNTAX);
  return parser.error;
}
