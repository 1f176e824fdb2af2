#include "../behavior/behavior.h"

const bool __glibc_behavior = true;
