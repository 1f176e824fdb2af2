// Starts LLVM's profile library, or lets the simulator collect the counters instead, since a killed
// process writes no file. shim/src/sim/profiles.ts is the other end.

#include <InstrProfiling.h>
#include <InstrProfilingInternal.h>
#include <stdbool.h>
#include <stdint.h>
#include <sys/random.h>

// Instrumented objects refer to it.
int __llvm_profile_runtime;

// See sdk/driver/coverage.h.
extern const char backtab_counts_each_region __attribute__((weak));

struct Span {
  // Null for zeros.
  const void *begin;
  uint32_t size;
};

enum { kMostParts = 16 };

// Where the parts of a raw profile are in memory. Compiled programs contain this layout.
static struct {
  struct Span counters;
  struct Span bitmap;
  uint32_t counts_each_region;
  uint32_t part_count;
  struct Span parts[kMostParts];
} profile;

static bool IsCollected(void) { return profile.part_count > 0; }

static uint32_t NoteParts(ProfDataWriter *writer, ProfDataIOVec *parts, uint32_t count) {
  // Only this part is on the caller's stack.
  static __llvm_profile_header header;
  (void)writer;
  if (profile.part_count == 0) {
    header = *(const __llvm_profile_header *)parts[0].Data;
    parts[0].Data = &header;
  }
  if (profile.part_count + count > kMostParts) __builtin_trap();
  for (const ProfDataIOVec *part = parts; part < parts + count; ++part) {
    profile.parts[profile.part_count++] = (struct Span){part->Data, part->ElmSize * part->NumElm};
  }
  return 0;
}

static struct Span Between(const char *begin, const char *end) {
  return (struct Span){begin, (uint32_t)(end - begin)};
}

// Called before the program starts. Returns null for a kind of profile that a sum cannot merge.
__attribute__((export_name("backtab:collect-profile"))) const void *backtab_collect_profile(void) {
  if (__llvm_profile_get_version() != INSTR_PROF_RAW_VERSION) return NULL;
  profile.counters = Between(__llvm_profile_begin_counters(), __llvm_profile_end_counters());
  profile.bitmap = Between(__llvm_profile_begin_bitmap(), __llvm_profile_end_bitmap());
  profile.counts_each_region = &backtab_counts_each_region != NULL;
  lprofWriteData(&(ProfDataWriter){NoteParts, NULL}, NULL, 0);
  return &profile;
}

// See CountersAddress in sdk/kernel/host/instances.h.
__attribute__((export_name("backtab:counters"))) const void *backtab_counters(void) {
  return IsCollected() ? &profile : NULL;
}

// For %p in a file's name. The programs of different nodes have the same process IDs.
int backtab_profile_process(void) {
  uint32_t number = 0;
  getrandom(&number, sizeof number, 0);
  return (int)(number >> 1);
}

__attribute__((constructor(100))) static void Start(void) {
  if (IsCollected()) {
    __llvm_profile_set_filename("/dev/null");
  } else {
    __llvm_profile_initialize();
  }
}
