#define _GNU_SOURCE
#include <netdb.h>

const char *hstrerror(int code) {
  static const char *const kTexts[] = {
      "Resolver Error 0 (no error)",     "Unknown host",
      "Host name lookup failure",        "Unknown server error",
      "No address associated with name",
  };
  if (code < 0) return "Resolver internal error";
  return code <= NO_DATA ? kTexts[code] : "Unknown resolver error";
}
