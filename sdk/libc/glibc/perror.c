#include <string.h>

#include "error_text.h"

#define strerror(number) __error_text(number, (char[kErrorTextSize]){0})
#include <src/stdio/perror.c>  // NOLINT(bugprone-suspicious-include)
