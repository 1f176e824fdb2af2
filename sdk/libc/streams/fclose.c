#include <stdlib.h>

#include "pushback.h"

// musl calls this for the stream `f` and for its line.
#define free(block) (free(f->pushback), f->pushback = NULL, free(block))
#include <src/stdio/fclose.c>  // NOLINT(bugprone-suspicious-include)
