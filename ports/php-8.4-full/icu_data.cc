// Tells ICU where its data is. The variable ICU_DATA would be missing in a child that has been
// given an environment of its own.
#include <unicode/putil.h>

[[gnu::constructor]] static void SetIcuDirectory() { u_setDataDirectory("/usr/share/icu"); }
