// Writes from two threads, cuts the store's power, and reads the value back.
#include <backtab/workload.h>

#include <string>
#include <thread>

#include "ask.h"

int main() {
  const auto put = [](int client, const std::string& value) {
    char reply[kReplySize];
    backtab_invoke_put(client, "color", value.c_str());
    Ask((value + "\n").c_str(), reply) ? backtab_ok(client) : backtab_unknown(client);
  };
  std::thread other(put, 2, "blue");
  put(1, "red");
  other.join();

  backtab_power_off("store");
  backtab_start("store");

  char reply[kReplySize];
  backtab_invoke_get(1, "color");
  while (!Ask("\n", reply)) sleep(1);
  backtab_ok_get(1, strcmp(reply, "nil") == 0 ? nullptr : reply);
}
