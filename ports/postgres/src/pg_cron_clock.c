// Compiles pg_cron's scheduler so that it follows the test clock. By itself it skips jobs after a
// long step forward, and runs none after a step back. ../cron.ts announces each step through the
// setting backtab.cron_step, and nothing changes without one.
#include "postgres.h"

// PostgreSQL's own header must come first.
#include <sys/mman.h>

#include "tcop/pquery.h"
#include "utils/timestamp.h"

static List* tasks_after_step(void);
static void difference(TimestampTz from, TimestampTz to, long* seconds, int* microseconds);

#define CurrentTaskList tasks_after_step
#define TimestampDifference difference
#define _PG_init init_pg_cron
// pg_cron 1.6.5 is older than PostgreSQL 18, which has dropped an argument.
#define PortalRun(portal, count, is_top, once, ...) PortalRun(portal, count, is_top, __VA_ARGS__)
#include "src/pg_cron.c"
#undef CurrentTaskList
#undef TimestampDifference
#undef _PG_init

List* CurrentTaskList(void);

// A client sets `hold`, sees `held`, steps the clock, sets `set` or `advance`, and sees `idle`.
enum Phase { kIdle, kHold, kHeld, kSet, kAdvance };
static const struct config_enum_entry phases[] = {
    {"idle", kIdle, false}, {"hold", kHold, false},       {"held", kHeld, false},
    {"set", kSet, false},   {"advance", kAdvance, false}, {NULL, 0, false}};

static volatile struct {
  int phase;
  pid_t scheduler;
}* shared;

// Makes the scheduler see a change of the clock, after which it counts from the new time.
static bool is_changed;

static void difference(TimestampTz from, TimestampTz to, long* seconds, int* microseconds) {
  TimestampDifference(from, is_changed ? from + USECS_PER_DAY : to, seconds, microseconds);
}

static bool was_due(const CronTask* task, TimestampTz from, TimestampTz to) {
  entry* schedule = &GetCronJob(task->jobId)->schedule;
  if (task->secondsInterval > 0 || (schedule->flags & WHEN_REBOOT) != 0) return false;
  // The rarest date is 29 February.
  to = Min(to, from + 8 * 366 * USECS_PER_DAY);
  while ((from += USECS_PER_MINUTE) <= to && !got_sigterm)
    if (ShouldRunTask(schedule, from, true, true)) return true;
  return false;
}

// Unlike pg_cron's function, this also rounds down before the year 2000.
static TimestampTz minute_of(TimestampTz time) {
  return time - (time % USECS_PER_MINUTE + USECS_PER_MINUTE) % USECS_PER_MINUTE;
}

static void follow_step(void) {
  List* tasks;
  TimestampTz from, to;

  // The jobs that were scheduled before the step must start from the old time.
  AcceptInvalidationMessages();
  if (!CronJobCacheValid) RefreshTaskHash();
  tasks = CurrentTaskList();
  from = GetCurrentTimestamp();
  StartAllPendingRuns(tasks, from);

  // The client may have given up while the jobs' table was locked.
  if (shared->phase != kHold) return;
  shared->phase = kHeld;
  for (int waits = 0; shared->phase == kHeld && !got_sigterm && waits < 60; waits++)
    WaitForLatch(MaxWait);

  to = GetCurrentTimestamp();
  // The seconds of a long step could overflow a long.
  is_changed = minute_of(to) < minute_of(from) || to - from > USECS_PER_DAY;
  StartAllPendingRuns(tasks, to);
  is_changed = false;
  foreach_ptr(CronTask, task, tasks) {
    if (task->startDeadline != 0) task->startDeadline += to - from;
    if (to < from) task->lastStartTime += to - from;
    if (shared->phase == kAdvance && task->isActive && task->pendingRunCount == 0)
      task->pendingRunCount = was_due(task, minute_of(from), to) ? 1 : 0;
  }
}

static List* tasks_after_step(void) {
  List* tasks;

  shared->scheduler = MyProcPid;
  if (shared->phase == kHold) follow_step();
  tasks = CurrentTaskList();
  foreach_ptr(CronTask, task, tasks) {
    if (task->state != CRON_TASK_WAITING || task->pendingRunCount > 0) return tasks;
  }
  if (shared->phase != kHold) shared->phase = kIdle;
  return tasks;
}

static void announce(int phase, void* extra) {
  (void)extra;
  // This is the default, which any session's RESET assigns.
  if (phase == kIdle) return;
  shared->phase = phase;
  if (shared->scheduler != 0) kill(shared->scheduler, SIGUSR1);
}

static const char* show_phase(void) { return phases[shared->phase].name; }

void _PG_init(void) {
  static int setting;

  init_pg_cron();
  shared = mmap(NULL, sizeof *shared, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  if (shared == MAP_FAILED) elog(FATAL, "could not map shared memory for pg_cron: %m");
  DefineCustomEnumVariable("backtab.cron_step", "Tells pg_cron of a step of the test clock.", NULL,
                           &setting, kIdle, phases, PGC_SUSET, GUC_NO_SHOW_ALL, NULL, announce,
                           show_phase);
}
