# shellcheck shell=bash
cat >main.c <<'END'
#include <omp.h>
#include <stdio.h>
int main(void) {
  int sum = 0, threads = 0;
#pragma omp parallel for reduction(+ : sum) reduction(max : threads)
  for (int i = 1; i <= 100; ++i) {
    sum += i;
    threads = omp_get_num_threads();
  }
  printf("sum %d, threads %d\n", sum, threads);
}
END
./backtab cc -fopenmp main.c -o main.wasm
./backtab run --runtime node main.wasm
./backtab run --runtime node --env OMP_NUM_THREADS=3 main.wasm
