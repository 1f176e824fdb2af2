// Whether the program was linked with -fglibc-behavior.
#pragma once

extern "C" const bool __glibc_behavior;
