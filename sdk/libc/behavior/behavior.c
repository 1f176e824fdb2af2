#include "behavior.h"

const bool __glibc_behavior = false;
