// Writes a value, cuts the store's power, and reads the value back.
#include <backtab/workload.h>

#include "ask.h"

int main(void) {
  char reply[kReplySize];
  backtab_invoke_put(1, "color", "red");
  Ask("red\n", reply) ? backtab_ok(1) : backtab_unknown(1);

  backtab_power_off("store");
  backtab_start("store");

  backtab_invoke_get(1, "color");
  while (!Ask("\n", reply)) sleep(1);
  backtab_ok_get(1, strcmp(reply, "nil") == 0 ? NULL : reply);
  return 0;
}
