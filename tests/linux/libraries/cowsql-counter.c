// A replicated counter on cowsql's Raft, whose leader adds one until it has reached COUNT. It
// prints each value that it applies with a hash of the entries so far. Alone, it exits without
// progress.
//
// usage: cowsql-counter COUNT ID ADDRESS...
#include <raft.h>
#include <raft/uv.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

enum { kTickMs = 50, kPatienceTicks = 200, kEntryBytes = 1000 };

static struct raft node;
static struct {
  unsigned count, hash;
} state;
static unsigned wanted, idle_ticks;
static bool is_alone, is_applying;

static void check(int status, const char *step) {
  if (status == 0) return;
  printf("cannot %s: %s: %s\n", step, raft_strerror(status), raft_errmsg(&node));
  exit(1);
}

static int show(void) {
  printf("applied %u %x\n", state.count, state.hash);
  idle_ticks = 0;
  return 0;
}

static int apply(struct raft_fsm *, const struct raft_buffer *entry, void **) {
  state.count++;
  state.hash = state.hash * 31 + *(unsigned char *)entry->base;
  return show();
}

static int snapshot(struct raft_fsm *, struct raft_buffer *buffers[], unsigned *count) {
  *count = 1;
  *buffers = raft_malloc(sizeof **buffers);
  (*buffers)->base = memcpy(raft_malloc(sizeof state), &state, sizeof state);
  (*buffers)->len = sizeof state;
  return 0;
}

static int restore(struct raft_fsm *, struct raft_buffer *buffer) {
  memcpy(&state, buffer->base, sizeof state);
  raft_free(buffer->base);
  return show();
}

static void applied(struct raft_apply *, int, void *) { is_applying = false; }

static void tick(uv_timer_t *) {
  static struct raft_apply request;
  if (is_alone && state.count >= wanted) exit(0);
  if (is_alone && ++idle_ticks > kPatienceTicks) {
    printf("no progress, with %u servers in the configuration\n", node.configuration.n);
    exit(1);
  }
  if (is_applying || state.count >= wanted || raft_state(&node) != RAFT_LEADER) return;
  const struct raft_buffer entry = {raft_malloc(kEntryBytes), kEntryBytes};
  memset(entry.base, (int)(node.current_term * 16 + state.count), kEntryBytes);
  is_applying = raft_apply(&node, &request, &entry, 1, applied) == 0;
}

int main(int argc, char **argv) {
  setlinebuf(stdout);
  signal(SIGPIPE, SIG_IGN);
  wanted = atoi(argv[1]);
  const int id = atoi(argv[2]);
  is_alone = argc == 4;
  mkdir("raft", 0700);

  uv_loop_t *loop = uv_default_loop();
  static struct raft_uv_transport transport = {.version = 1};
  static struct raft_io io;
  static struct raft_fsm fsm = {
      .version = 1, .apply = apply, .snapshot = snapshot, .restore = restore};
  check(raft_uv_tcp_init(&transport, loop), "create the transport");
  check(raft_uv_init(&io, loop, "raft", &transport), "create the storage");
  check(raft_init(&node, &io, &fsm, id, argv[2 + id]), "initialize");
  raft_uv_set_segment_size(&io, 16384);
  raft_set_capacity_threshold(&node, 0);
  raft_set_snapshot_threshold(&node, 16);
  raft_set_snapshot_trailing(&node, 8);

  // As in the library's example, every start tries to bootstrap.
  struct raft_configuration members;
  raft_configuration_init(&members);
  for (int i = 3; i < argc; i++) raft_configuration_add(&members, i - 2, argv[i], RAFT_VOTER);
  const int status = raft_bootstrap(&node, &members);
  if (status != RAFT_CANTBOOTSTRAP) check(status, "bootstrap");
  check(raft_start(&node), "start");

  uv_timer_t timer;
  uv_timer_init(loop, &timer);
  uv_timer_start(&timer, tick, kTickMs, kTickMs);
  return uv_run(loop, UV_RUN_DEFAULT);
}
