/* The table of modules for dlopen(), which the driver generates when it links a program. */
#ifndef _BITS_DLOPEN_MODULES_H
#define _BITS_DLOPEN_MODULES_H

struct __dlopen_symbol {
  const char* name;
  void* address;
};

struct __dlopen_module {
  const char* name;
  const struct __dlopen_symbol* symbols; /* Sorted by name. */
  unsigned long symbol_count;
  /* Both lists end with a null pointer. */
  void (*const* constructors)(void);
  struct __dlopen_module* const* dependencies;

  unsigned char is_open;
  unsigned char is_global;
  struct __dlopen_module* next_global; /* In the order of opening, from the program on. */
};

/* The first entry is the program. The last one has no name. */
extern struct __dlopen_module __dlopen_modules[];

#endif
