// What libgc's gcconfig.h has for each machine that it knows. The names are its own.

#define mach_type_known
#define MACH_TYPE "WASM32"
#define CPP_WORDSZ 32
#define ALIGNMENT 4

// The linker defines these around all static data.
extern char __global_base[], __data_end[];
#define DATASTART ((ptr_t)__global_base)
#define DATAEND ((ptr_t)__data_end)

// pthread_getattr_np tells where the main thread's stack is.
#define USE_GET_STACKBASE_FOR_MAIN
