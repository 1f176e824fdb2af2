#include <bits/dlopen_modules.h>
#include <dlfcn.h>
#include <stdlib.h>
#include <string.h>

#include "dynlink.h"

// The modules that a search has descended through. Dependencies may form cycles.
struct Path {
  const struct __dlopen_module* module;
  const struct Path* parent;
};

static int Compare(const void* name, const void* symbol) {
  return strcmp(name, ((const struct __dlopen_symbol*)symbol)->name);
}

static void* FindIn(const struct __dlopen_module* module, const char* name) {
  const struct __dlopen_symbol* found =
      bsearch(name, module->symbols, module->symbol_count, sizeof *found, Compare);
  return found == NULL ? NULL : found->address;
}

static void* FindWithDependencies(const struct Path* path, const char* name) {
  for (const struct Path* above = path->parent; above != NULL; above = above->parent) {
    if (above->module == path->module) return NULL;
  }
  void* address = FindIn(path->module, name);
  for (int i = 0; address == NULL && path->module->dependencies[i] != NULL; ++i) {
    address = FindWithDependencies(&(struct Path){path->module->dependencies[i], path}, name);
  }
  return address;
}

hidden void* __dlsym(void* restrict handle, const char* restrict name, void* restrict caller) {
  (void)caller;
  void* address = NULL;
  const char* remedy = "";
  if (handle == RTLD_NEXT) {
    remedy = " (RTLD_NEXT is not supported; wrap the function with -Wl,--wrap)";
  } else if (handle == RTLD_DEFAULT || handle == __dlopen_modules) {
    remedy = " (export the program's own symbols with -Wl,--export-dynamic-symbol=NAME)";
    for (const struct __dlopen_module* module = __dlopen_modules; module != NULL && address == NULL;
         module = module->next_global) {
      address = FindIn(module, name);
    }
  } else {
    if (__dl_invalid_handle(handle)) return NULL;
    address = FindWithDependencies(&(struct Path){handle, NULL}, name);
  }
  if (address == NULL) __dl_seterr("Symbol not found: %s%s", name, remedy);
  return address;
}
