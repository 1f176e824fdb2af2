// Opens the modules that are made of module.cc, and prints what it finds.
#include <dlfcn.h>

#include <cstdio>
#include <initializer_list>

#include "shared.h"

extern "C" const char* Name() { return "host"; }
extern "C" int Exported() { return 7; }
extern "C" int NotExported() { return 8; }
void Say(const char* who, const char* what) { std::printf("%s: %s\n", who, what); }

namespace {

template <typename Result>
Result Call(void* handle, const char* name) {
  return reinterpret_cast<Result (*)()>(dlsym(handle, name))();
}

void Show(const char* what, const void* result) {
  const char* error = dlerror();
  Say(what, result != nullptr ? "found" : error);
  if (dlerror() != nullptr || (result != nullptr && error != nullptr)) Say(what, "stale error");
}

}  // namespace

int main() {
  Show("not loaded", dlopen("a/core.so", RTLD_NOW | RTLD_NOLOAD));
  void* a = dlopen("/usr/lib/a/core.so", RTLD_NOW);
  void* b = dlopen("./b/core.so", RTLD_LAZY);
  std::printf("same handle: %d\n", dlopen("a/core.so", RTLD_NOW | RTLD_NOLOAD) == a);
  for (void* module : {a, b}) {
    Call<void>(module, "Report");
    std::printf("data: %d\n", *static_cast<int*>(dlsym(module, "reports")));
    try {
      Call<void>(module, "Throw");
    } catch (const Failure& failure) {
      Say("caught", failure.who);
    }
  }
  std::printf("instances: %d\n", ++Instances());
  const void* type = dlsym(a, "_ZTI5Keyed");
  std::printf("same type: %d\n", type != nullptr && type == dlsym(b, "_ZTI5Keyed"));
  std::printf("dependency: %d\n", Call<int>(a, "NextTicket"));

  void* program = dlopen(nullptr, RTLD_NOW);
  std::printf("exported: %d\n", Call<int>(program, "Exported"));
  std::printf("the C library is the program: %d\n", dlopen("libm.so.6", RTLD_NOW) == program);
  Show("not exported", dlsym(RTLD_DEFAULT, "NotExported"));
  Show("local", dlsym(RTLD_DEFAULT, "Report"));
  dlopen("b/core.so", RTLD_NOW | RTLD_GLOBAL);
  Say("global", Call<const char*>(program, "Name"));

  Show("static", dlsym(a, "Early"));
  Show("unknown", dlopen("score.so", RTLD_NOW));
  Show("ambiguous", dlopen("core.so", RTLD_NOW));
  std::printf("dlclose: %d %d\n", dlclose(a),
              dlclose(static_cast<void*>(&a)) != 0 && dlerror() != nullptr);
}
