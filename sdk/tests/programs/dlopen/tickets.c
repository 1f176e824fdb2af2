// A shared library that both modules are linked with.
#include <stdio.h>

int tickets;

__attribute__((constructor)) static void Start(void) { puts("tickets: constructor"); }

int NextTicket(void) { return ++tickets; }

// The program's function of this name takes precedence.
int Exported(void) { return -1; }
