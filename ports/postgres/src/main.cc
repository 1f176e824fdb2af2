// Makes the server's program its clients too, as BusyBox does, so that a download has OpenSSL,
// libpq and the kernel once. Each client is a module, and is chosen by the program's name or its
// first argument.
#include <dlfcn.h>
#include <string.h>

#include <initializer_list>

extern "C" int __real___main_argc_argv(int count, char** arguments);

extern "C" int __wrap___main_argc_argv(int count, char** arguments) {
  for (const int first : {0, 1}) {
    if (first >= count) break;
    const char* slash = strrchr(arguments[first], '/');
    const char* name = slash == nullptr ? arguments[first] : slash + 1;
    void* client = *name == '\0' ? nullptr : dlopen(name, RTLD_NOW);
    if (client == nullptr) continue;
    const auto run = reinterpret_cast<int (*)(int, char**)>(dlsym(client, "__main_argc_argv"));
    if (run != nullptr) return run(count - first, arguments + first);
  }
  return __real___main_argc_argv(count, arguments);
}
