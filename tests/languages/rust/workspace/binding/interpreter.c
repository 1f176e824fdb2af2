#include <dlfcn.h>

int interpreter_version(void) { return 7; }

int main(void) { ((void (*)(void))dlsym(dlopen("libbinding.so", RTLD_NOW), "greet"))(); }
