// kernel_headers.h and the kernel's own headers that most of its sources include. They are compiled
// once for the kernel's native unit tests.
#include "fd/table.h"
#include "fs/path_file.h"
#include "fs/path_walk.h"
#include "kernel_headers.h"
#include "process/process.h"
#include "system_call.h"
#include "thread/thread.h"
