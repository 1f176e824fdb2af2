// What strftime needs to know of the time zone. By default it trusts the fields of the struct tm,
// because the present zone would link the table of zones and the file system wherever it is used.
#ifndef BACKTAB_LIBC_CALENDAR_LOCAL_ZONE_H_
#define BACKTAB_LIBC_CALENDAR_LOCAL_ZONE_H_

#include <features.h>
#include <time.h>

// %Z and %s
hidden const char *__zone_name_of(const struct tm *time);
hidden time_t __seconds_of(const struct tm *time);

#endif  // BACKTAB_LIBC_CALENDAR_LOCAL_ZONE_H_
