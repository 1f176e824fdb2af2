#include <malloc.h>
#include <stdio.h>

int main(void) { printf("%d %d\n", mallopt(M_ARENA_MAX, 1), mallopt(M_MXFAST, 4096)); }
