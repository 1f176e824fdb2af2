// Makes the command line's program PHP-FPM too, so that a download has the interpreter once. FPM is
// a module, and runs if the first argument is its option --fpm-config.
#include <dlfcn.h>
#include <string.h>

extern "C" int __real___main_argc_argv(int count, char** arguments);

extern "C" int __wrap___main_argc_argv(int count, char** arguments) {
  auto run = __real___main_argc_argv;
  if (count > 1 && strcmp(arguments[1], "--fpm-config") == 0) {
    run = reinterpret_cast<decltype(run)>(dlsym(dlopen("fpm.so", RTLD_NOW), "__main_argc_argv"));
  }
  return run(count, arguments);
}
