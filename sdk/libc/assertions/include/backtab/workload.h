// Faults and histories for a workload in the simulator (docs/reference/compiled-workloads.md).
//
//   backtab_invoke_put(1, "color", "red");
//   if (Put("color", "red")) backtab_ok(1); else backtab_unknown(1);
//   backtab_power_off("server");
//   backtab_start("server");
//
// Each call writes one line to the control file, has taken effect when it returns, and keeps
// `errno`. Any thread or process can make it. An invalid request fails the run. Outside the
// simulator a request aborts the program, because a test must not pass without its faults. This
// header is C99 and C++11, and needs no library, so a copy of it also compiles for Linux.

#ifndef BACKTAB_WORKLOAD_H_
#define BACKTAB_WORKLOAD_H_

#include <errno.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define BACKTAB_CONTROL_FILE "/dev/antithesis/backtab"

// Whether requests can be made.
static inline int backtab_is_simulated(void) {
  const int saved_errno = errno;
  const int result = access(BACKTAB_CONTROL_FILE, F_OK) == 0;
  errno = saved_errno;
  return result;
}

// Names that end in an underscore are private.
#ifdef __cplusplus
#define BACKTAB_CAST_(type, value) static_cast<type>(value)
#else
#define BACKTAB_CAST_(type, value) ((type)(value))
#endif

static inline void backtab_require_(int condition) {
  if (condition) return;
  perror(errno == ENOENT ? "this workload needs backtab sim: " BACKTAB_CONTROL_FILE
                         : BACKTAB_CONTROL_FILE);
  abort();
}

static inline char *backtab_allocate_(size_t size) {
  void *const memory = malloc(size);
  backtab_require_(!!memory);
  return BACKTAB_CAST_(char *, memory);
}

// Makes any request, such as ("delay a b %d", 300). It adds the newline.
__attribute__((__format__(__printf__, 1, 2))) static inline void backtab_request(const char *format,
                                                                                 ...) {
  const int saved_errno = errno;
  char nothing;
  va_list arguments;
  va_start(arguments, format);
  const int length = vsnprintf(&nothing, 1, format, arguments);
  va_end(arguments);
  backtab_require_(length >= 0);
  const size_t size = BACKTAB_CAST_(size_t, length) + 1;
  char *const line = backtab_allocate_(size);
  va_start(arguments, format);
  vsnprintf(line, size, format, arguments);
  va_end(arguments);
  line[length] = '\n';
  const int file = open(BACKTAB_CONTROL_FILE, O_WRONLY);
  backtab_require_(file >= 0 && write(file, line, size) == length + 1);
  close(file);
  free(line);
  errno = saved_errno;
}

// Kills a node as SIGKILL does. It stays down until backtab_start or backtab_heal.
static inline void backtab_kill(const char *node) { backtab_request("kill %s", node); }

// The same, but unsynced data may be lost.
static inline void backtab_power_off(const char *node) { backtab_request("power-off %s", node); }

// Starts the node again on its disks. It does not wait until the node listens.
static inline void backtab_start(const char *node) { backtab_request("start %s", node); }

// Cuts the links between two groups of nodes, such as "a" and "b,c".
static inline void backtab_partition(const char *first, const char *second) {
  backtab_request("partition %s %s", first, second);
}

// Ends the partitions and delays that were requested.
static inline void backtab_reconnect(void) { backtab_request("reconnect"); }

// Moves a node's wall clock ahead, or back if `ms` is negative.
static inline void backtab_move_clock(const char *node, long long ms) {
  backtab_request("move-clock %s %lld", node, ms);
}

// Ends all faults, also those of the seed, which injects no more.
static inline void backtab_heal(void) { backtab_request("heal"); }

static inline void backtab_record_(const char *request, int client, const char *operation,
                                   int count, const char *const *words) {
  size_t size = 1;
  for (int i = 0; i < count; ++i) size += 4 + (words[i] ? 2 * strlen(words[i]) : 0);
  char *const quoted = backtab_allocate_(size);
  char *end = quoted;
  for (int i = 0; i < count; ++i) {
    end += snprintf(end, 5, "%s", words[i] ? " \"" : " nil");
    if (!words[i]) continue;
    for (const char *at = words[i]; *at != '\0'; ++at) {
      if (*at == '"' || *at == '\\' || *at == '\n') *end++ = '\\';
      *end++ = BACKTAB_CAST_(char, *at == '\n' ? 'n' : *at);
    }
    *end++ = '"';
  }
  *end = '\0';
  backtab_request("%s %d%s%s", request, client, operation, quoted);
  free(quoted);
}

// These four record the start of an operation, so call them before sending it. A client has one
// operation at a time. A value is any string, or NULL for a key that is not set.
static inline void backtab_invoke_get(int client, const char *key) {
  backtab_record_("invoke", client, " get", 1, &key);
}

static inline void backtab_invoke_put(int client, const char *key, const char *value) {
  const char *const words[] = {key, value};
  backtab_record_("invoke", client, " put", 2, words);
}

static inline void backtab_invoke_append(int client, const char *key, const char *value) {
  const char *const words[] = {key, value};
  backtab_record_("invoke", client, " append", 2, words);
}

static inline void backtab_invoke_cas(int client, const char *key, const char *expected,
                                      const char *value) {
  const char *const words[] = {key, expected, value};
  backtab_record_("invoke", client, " cas", 3, words);
}

// The client's put or append has succeeded.
static inline void backtab_ok(int client) { backtab_request("ok %d", client); }

// Its get has returned this value.
static inline void backtab_ok_get(int client, const char *value) {
  backtab_record_("ok", client, "", 1, &value);
}

// Its compare-and-set has set the key, or has found another value.
static inline void backtab_ok_cas(int client, int has_set) {
  backtab_request("ok %d %s", client, has_set ? "true" : "false");
}

// Its operation certainly had no effect.
static inline void backtab_fail(int client) { backtab_request("fail %d", client); }

// Its operation may take effect at any later time, or never, as after a timeout.
static inline void backtab_unknown(int client) { backtab_request("unknown %d", client); }

#endif  // BACKTAB_WORKLOAD_H_
