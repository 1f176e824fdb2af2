// dlopen() of modules that are linked into the program. As in musl, a module stays loaded after
// dlclose(), and its destructors run at exit.
#include <bits/dlopen_modules.h>
#include <dlfcn.h>
#include <pthread.h>
#include <string.h>

#include "dynlink.h"
#include "pthread_impl.h"

// The table of a program without modules.
weak struct __dlopen_module __dlopen_modules[2] = {{.name = ""}};

// Other threads wait for constructors, which may call dlopen() themselves.
static pthread_mutex_t lock = {._m_type = PTHREAD_MUTEX_RECURSIVE};

// Returns how many components two paths have in common at their ends.
static int CommonComponents(const char* a, const char* b) {
  size_t i = strlen(a);
  size_t j = strlen(b);
  for (int count = 0;; --i, --j) {
    if ((i == 0 || a[i - 1] == '/') && (j == 0 || b[j - 1] == '/')) ++count;
    if (i == 0 || j == 0 || a[i - 1] != b[j - 1]) return count;
  }
}

// Whether this is a name of the C library, such as libc.so.6 or libm.so, as musl's loader has them.
static int IsCLibrary(const char* file) {
  static const char* const names[] = {"libc.",       "libdl.", "libm.",
                                      "libpthread.", "librt.", "libutil."};
  for (size_t i = 0; i < sizeof names / sizeof *names; ++i) {
    if (strncmp(file, names[i], strlen(names[i])) == 0) return 1;
  }
  return 0;
}

static struct __dlopen_module* FindModule(const char* file) {
  struct __dlopen_module* best = NULL;
  const struct __dlopen_module* rival = NULL;
  int most = 0;
  for (struct __dlopen_module* module = __dlopen_modules + 1; module->name != NULL; ++module) {
    if (strcmp(file, module->name) == 0) return module;
    const int common = CommonComponents(file, module->name);
    if (common == most) rival = module;
    if (common <= most) continue;
    most = common;
    best = module;
    rival = NULL;
  }
  // A program that exports nothing is better told that it cannot use the library.
  if (best == NULL && IsCLibrary(file) && __dlopen_modules->symbol_count > 0)
    return __dlopen_modules;
  if (best == NULL) {
    __dl_seterr("%s: not linked into this program; link the program with -Wl,--dlopen=FILE", file);
  } else if (rival != NULL) {
    __dl_seterr("%s: matches both %s and %s; tell them apart with -Wl,--dlopen=NAME=FILE", file,
                best->name, rival->name);
    return NULL;
  }
  return best;
}

static void MakeGlobal(struct __dlopen_module* module) {
  if (module->is_global) return;
  module->is_global = 1;
  struct __dlopen_module* last = __dlopen_modules;
  while (last->next_global != NULL) last = last->next_global;
  last->next_global = module;
  for (int i = 0; module->dependencies[i] != NULL; ++i) MakeGlobal(module->dependencies[i]);
}

static void Open(struct __dlopen_module* module) {
  if (module->is_open) return;
  module->is_open = 1;
  for (int i = 0; module->dependencies[i] != NULL; ++i) Open(module->dependencies[i]);
  for (int i = 0; module->constructors[i] != NULL; ++i) module->constructors[i]();
}

void* dlopen(const char* file, int mode) {
  if (file == NULL || *file == '\0') return __dlopen_modules;
  struct __dlopen_module* module = FindModule(file);
  if (module == NULL || module == __dlopen_modules) return module;
  int cancellation;
  pthread_setcancelstate(PTHREAD_CANCEL_DISABLE, &cancellation);
  pthread_mutex_lock(&lock);
  if ((mode & RTLD_NOLOAD) != 0 && !module->is_open) {
    __dl_seterr("%s: not loaded", file);
    module = NULL;
  } else {
    if ((mode & RTLD_GLOBAL) != 0) MakeGlobal(module);
    Open(module);
  }
  pthread_mutex_unlock(&lock);
  pthread_setcancelstate(cancellation, NULL);
  return module;
}

hidden int __dl_invalid_handle(void* handle) {
  if (handle == __dlopen_modules) return 0;
  for (const struct __dlopen_module* module = __dlopen_modules; module->name != NULL; ++module) {
    if (module == handle && module->is_open) return 0;
  }
  __dl_seterr("Invalid library handle %p", handle);
  return 1;
}
