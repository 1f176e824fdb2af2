// musl's time zones, extended by a table of zone names for disks without /usr/share/zoneinfo.
//
// musl's source is included unchanged. It gets the value of TZ from Setting, which replaces a known
// name by its POSIX rule, and it gets files from ReadFile, so that localtime does not link mmap.
#include <ctype.h>
#include <fcntl.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>

#include "../behavior/behavior.h"
#include "libc.h"
#include "lock.h"
#include "syscall.h"

static const struct {
  const char *rule;
  const char *zones;
} kKnownZones[] = {
#define TIME_ZONES(rule, zones) {rule, zones},
#include "time_zones.def"
#undef TIME_ZONES
};

static const char kDirectory[] = "/usr/share/zoneinfo/";

// The length of the text up to and including its last slash.
static size_t RegionLength(const char *text, size_t size) {
  while (size > 0 && text[size - 1] != '/') --size;
  return size;
}

// Null for an unknown zone.
static const char *RuleOf(const char *name) {
  const size_t region = RegionLength(name, strlen(name));
  const size_t length = strlen(name) - region;
  for (size_t i = 0; i < sizeof kKnownZones / sizeof *kKnownZones; ++i) {
    bool in_region = false;
    for (const char *zone = kKnownZones[i].zones; *zone != '\0';) {
      const size_t size = strcspn(zone, " ,");
      const size_t prefix = RegionLength(zone, size);
      if (zone == kKnownZones[i].zones || zone[-1] == ' ') {
        in_region = prefix == region && memcmp(zone, name, region) == 0;
      }
      if (in_region && size - prefix == length && !memcmp(zone + prefix, name + region, length)) {
        return kKnownZones[i].rule;
      }
      zone += size + (zone[size] != '\0');
    }
  }
  return NULL;
}

// Uses plain system calls, which are no cancellation points and leave errno alone.
static const unsigned char *ReadFile(const char *path, size_t *size) {
  const long descriptor = __sys_open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
  if (descriptor < 0) return NULL;
  // The largest files of tzdata have less than 4 KiB.
  const long capacity = 16384;
  unsigned char *bytes = __libc_malloc(capacity);
  const long count = bytes ? __syscall(SYS_read, descriptor, bytes, capacity) : -1;
  __syscall(SYS_close, descriptor);
  if (count <= 0 || count == capacity) {
    __libc_free(bytes);
    return NULL;
  }
  *size = count;
  return bytes;
}

// Writes to `setting`, which has room for 32 bytes more than kDirectory and `value`.
static void Translate(char *setting, const char *value) {
  const char *name = value + (*value == ':');
  if (strncmp(name, kDirectory, sizeof kDirectory - 1) == 0) name += sizeof kDirectory - 1;
  strcpy(stpcpy(setting, kDirectory), name);
  if (__syscall(SYS_faccessat, AT_FDCWD, setting, 0, 0) == 0) return;

  const char *const rule = RuleOf(name);
  char *const end = stpcpy(setting, rule ? rule : name);
  size_t letters = 0;
  while (isalpha(setting[letters])) ++letters;
  const char next = setting[letters];
  // As with glibc, an unknown name stands for UTC, and daylight saving time without dates is that
  // of the USA.
  if (letters >= 3 && !isdigit(next) && next != '+' && next != '-') {
    strcpy(setting + letters, "0");
  } else if (letters >= 3 && !strchr(setting, ',')) {
    const char *const second_name = setting + letters + strspn(setting + letters, "+-:0123456789");
    if (*second_name != '\0') strcpy(end, ",M3.2.0,M11.1.0");
  }
}

// musl calls this for each conversion, with its lock held.
static const char *Setting(void) {
  enum { kLongestValue = 96 };
  static char last_value[kLongestValue];
  static char setting[sizeof kDirectory + kLongestValue + 32];
  const char *const value = getenv("TZ");
  if (value == NULL || *value == '\0' || strlen(value) >= kLongestValue) return value;
  if (strcmp(value, last_value) != 0) Translate(setting, strcpy(last_value, value));
  return setting;
}

#define getenv(name) Setting()
#define __map_file ReadFile
#define __munmap(bytes, size) __libc_free(bytes)
// In glibc, a zone without summer time has its one name twice.
#undef UNLOCK
#define UNLOCK(lock) \
  (__glibc_behavior && __tzname[1] && !*__tzname[1] && (__tzname[1] = __tzname[0]), __unlock(lock))
#include "src/time/__tz.c"  // NOLINT(bugprone-suspicious-include)
