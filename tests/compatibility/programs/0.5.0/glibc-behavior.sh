# shellcheck shell=bash
cat >main.c <<'END'
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
int main(int argc, char** argv) {
#ifdef BACKTAB_GLIBC_BEHAVIOR
  puts("BACKTAB_GLIBC_BEHAVIOR");
#endif
  printf("getopt: %s\n", getopt(argc, argv, "p:") == 'p' ? optarg : "no option");
  srand(1);
  printf("%s, %d, %p\n", strerror(EADDRINUSE), rand(), NULL);
}
END
./backtab cc main.c -o musl.wasm
./backtab cc -fglibc-behavior main.c -o glibc.wasm
./backtab run --runtime node musl.wasm data.db -p 7000
./backtab run --runtime node glibc.wasm data.db -p 7000
