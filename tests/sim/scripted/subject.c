// Does what its arguments say, in order. An argument that is none of the words below is written to
// the control file as it is.
#include <assert.h>
#include <backtab/workload.h>
#include <pthread.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <time.h>

// Each byte is a write of its own, between those of other clients.
static void *Record(void *client) {
  char lines[64];
  snprintf(lines, sizeof lines, "invoke %s append k x\nok %s\n", (char *)client, (char *)client);
  const int file = open(BACKTAB_CONTROL_FILE, O_WRONLY);
  for (const char *at = lines; *at != '\0'; ++at) {
    write(file, at, 1);
    usleep(100);
  }
  close(file);
  return NULL;
}

static void RecordConcurrently(void) {
  if (fork() == 0) _exit(Record("child") != NULL);
  pthread_t thread;
  pthread_create(&thread, NULL, Record, "thread");
  Record("main");
  pthread_join(thread, NULL);
  wait(NULL);
}

static void UseHeader(void) {
  backtab_kill("a");
  backtab_start("a");
  backtab_power_off("b");
  backtab_partition("a", "b,client");
  backtab_reconnect();
  backtab_move_clock("a", -5000);
  backtab_heal();
  backtab_invoke_cas(1, "a key", NULL, "nil");
  backtab_ok_cas(1, 1);
  backtab_invoke_put(1, "a key", "refused");
  backtab_fail(1);
  backtab_invoke_append(1, "a key", "\"\\\n\xff");
  backtab_unknown(1);
  static char large[300000];
  memset(large, 'x', sizeof large - 1);
  backtab_invoke_put(1, "large", large);
  backtab_ok(1);
  backtab_invoke_put(1, "", "");
  backtab_ok(1);
  backtab_invoke_get(1, "a key");
  backtab_ok_get(1, "nil\"\\\n\xff");
}

// The power loss can take /mark.
static void CrashOnce(void) {
  if (mkdir("/crashed", 0700) != 0) return;
  sync();
  mkdir("/mark", 0700);
  backtab_request("power-off . 1");
}

int main(int argc, char **argv) {
  FILE *control = NULL;
  for (int i = 1; i < argc; ++i) {
    const char *const word = argv[i];
    if (strcmp(word, "exit") == 0) return (int)strtol(argv[++i], NULL, 10);
    if (strcmp(word, "abort") == 0) abort();
    if (strcmp(word, "once") == 0) {
      if (mkdir("/started", 0700) != 0) return 0;
      sync();
    } else if (strcmp(word, "sleep") == 0) {
      sleep(strtol(argv[++i], NULL, 10));
    } else if (strcmp(word, "crash-once") == 0) {
      CrashOnce();
    } else if (strcmp(word, "sleep-if-marked") == 0) {
      if (access("/mark", F_OK) == 0) sleep(1000);
    } else if (strcmp(word, "time") == 0) {
      printf("%lld\n", (long long)time(NULL));
    } else if (strcmp(word, "concurrently") == 0) {
      RecordConcurrently();
    } else if (strcmp(word, "header") == 0) {
      UseHeader();
    } else if (strcmp(word, "close") == 0 && control != NULL) {
      fclose(control);
      control = NULL;
    } else {
      if (control == NULL) control = fopen(BACKTAB_CONTROL_FILE, "w");
      assert(control != NULL);
      fputs(word, control);
    }
  }
  return 0;
}
