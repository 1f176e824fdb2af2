// Writes each argument to the file of assertions, and treats that as Antithesis's SDKs do.
#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

int main(int argc, char **argv) {
  assert(chdir(getenv("ANTITHESIS_OUTPUT_DIR")) == 0);
  for (int i = 1; i < argc; ++i) {
    FILE *const file =
        i == 1 ? fopen(getenv("ANTITHESIS_SDK_LOCAL_OUTPUT"), "w") : fopen("sdk.jsonl", "a");
    assert(file && fchmod(fileno(file), 0644) == 0);
    assert(fputs(argv[i], file) >= 0 && fflush(file) == 0 && fsync(fileno(file)) == 0);
    assert(fclose(file) == 0);
  }
  return 0;
}
