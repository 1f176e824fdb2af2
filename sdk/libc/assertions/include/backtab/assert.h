// Assertions for the simulator (docs/reference/assertions.md).
//
//   BACKTAB_ALWAYS(balance >= 0, "no account is overdrawn");
//   BACKTAB_SOMETIMES(retries > 0, "a transfer is retried");
//
// A condition is evaluated once, and a message is a string literal. An assertion never ends the
// program. It appends a line of JSON, in the format of Antithesis's SDKs, to the file that the
// environment names, and does nothing if there is none. This header is C99 and C++11, and needs no
// library, so a copy of it also works in a build for Linux.

#ifndef BACKTAB_ASSERT_H_
#define BACKTAB_ASSERT_H_

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

// The condition must hold each time. A search also reports it if no seed gets here.
#define BACKTAB_ALWAYS(condition, message) \
  BACKTAB_ASSERT_("always", "Always", 1, condition, message)

// The condition must hold at least once, in some seed.
#define BACKTAB_SOMETIMES(condition, message) \
  BACKTAB_ASSERT_("sometimes", "Sometimes", 1, condition, message)

// Some seed must get here.
#define BACKTAB_REACHABLE(message) BACKTAB_ASSERT_("reachability", "Reachable", 1, 1, message)

// No seed may get here.
#define BACKTAB_UNREACHABLE(message) BACKTAB_ASSERT_("reachability", "Unreachable", 0, 0, message)

// The rest of this file is private.

struct backtab_assertion_ {
  const char *type;
  const char *display_type;
  const char *message;
  const char *file;
  const char *function;
  int line;
  int must_hit;
  // Whether it has been reported with a false condition, and with a true one.
  unsigned char is_reported[2];
};

enum { backtab_field_size_ = 800 };

// Copies a string into a field, escaped for JSON. The end of a long one is left out.
static inline const char *backtab_escape_(char *field, const char *text) {
  int size = 0;
  for (; *text != '\0' && size < backtab_field_size_ - 7; ++text) {
    if ((*text & 0xe0) == 0 || *text == '"' || *text == '\\') {
      size += snprintf(field + size, 7, "\\u%04x", *text & 0x7f);
    } else {
      field[size++] = *text;
    }
  }
  field[size] = '\0';
  return field;
}

static inline int backtab_open_output_(void) {
  const char *path = getenv("ANTITHESIS_SDK_LOCAL_OUTPUT");
  const char *const directory = getenv("ANTITHESIS_OUTPUT_DIR");
  char joined[1024];
  if (!path && directory && snprintf(joined, sizeof joined, "%s/sdk.jsonl", directory) < 1024) {
    path = joined;
  }
  return path ? open(path, O_WRONLY | O_APPEND | O_CREAT, 0644) : -1;
}

// One write for each line keeps the lines of threads and processes apart.
__attribute__((__noinline__, __unused__)) static int backtab_report_(
    const struct backtab_assertion_ *assertion, int hit, int condition) {
  const int saved_errno = errno;
  const int output = backtab_open_output_();
  if (output >= 0) {
    char message[backtab_field_size_];
    char file[backtab_field_size_];
    char function[backtab_field_size_];
    char line[5 * backtab_field_size_];
    backtab_escape_(message, assertion->message);
    const size_t size = snprintf(
        line, sizeof line,
        "{\"antithesis_assert\":{\"hit\":%s,\"must_hit\":%s,\"assert_type\":\"%s\","
        "\"display_type\":\"%s\",\"message\":\"%s\",\"condition\":%s,\"id\":\"%s\","
        "\"location\":{\"class\":\"\",\"function\":\"%s\",\"file\":\"%s\",\"begin_line\":%d,"
        "\"begin_column\":0},\"details\":{}}}\n",
        hit ? "true" : "false", assertion->must_hit ? "true" : "false", assertion->type,
        assertion->display_type, message, condition ? "true" : "false", message,
        backtab_escape_(function, assertion->function), backtab_escape_(file, assertion->file),
        assertion->line);
    while (write(output, line, size) < 0 && errno == EINTR) continue;
    close(output);
  }
  errno = saved_errno;
  return 0;
}

// The flag is set last, or a thread that is preempted would hide a failure of the others.
static inline void backtab_check_(struct backtab_assertion_ *assertion, int condition) {
  if (__atomic_load_n(&assertion->is_reported[condition], __ATOMIC_RELAXED)) return;
  backtab_report_(assertion, 1, condition);
  __atomic_store_n(&assertion->is_reported[condition], 1, __ATOMIC_RELAXED);
}

#define BACKTAB_ASSERT_(type, display_type, must_hit, condition, message)                \
  do {                                                                                   \
    static struct backtab_assertion_ backtab_this_ = {                                   \
        type, display_type, "" message, __FILE__, __func__, __LINE__, must_hit, {0, 0}}; \
    BACKTAB_DECLARE_(backtab_this_);                                                     \
    backtab_check_(&backtab_this_, (condition) ? 1 : 0);                                 \
  } while (0)

// Each assertion is declared before `main`, so that one that is never reached is known, too.
#ifdef __cplusplus

// GCC cannot put the variables of inline functions and of other functions into one section.
template <typename Site>
struct backtab_declaration_ {
  static const int result;
};
template <typename Site>
const int backtab_declaration_<Site>::result = backtab_report_(Site::get(), 0, 0);

#define BACKTAB_DECLARE_(assertion)                                 \
  struct backtab_site_ {                                            \
    static const backtab_assertion_ *get() { return &(assertion); } \
  };                                                                \
  static_cast<void>(&backtab_declaration_<backtab_site_>::result)

#else

#define BACKTAB_DECLARE_(assertion)                                                          \
  __attribute__((                                                                            \
      __used__,                                                                              \
      __section__("backtab_assertions"))) static struct backtab_assertion_ *backtab_entry_ = \
      &(assertion)

// The linker defines these two.
__attribute__((__weak__)) extern struct backtab_assertion_ *__start_backtab_assertions[];
__attribute__((__weak__)) extern struct backtab_assertion_ *__stop_backtab_assertions[];
__attribute__((__weak__)) int backtab_are_declared_;

__attribute__((__constructor__)) static void backtab_declare_all_(void) {
  struct backtab_assertion_ **entry = __start_backtab_assertions;
  if (backtab_are_declared_) return;
  backtab_are_declared_ = 1;
  for (; entry != __stop_backtab_assertions; ++entry) backtab_report_(*entry, 0, 0);
}

#endif

#endif  // BACKTAB_ASSERT_H_
