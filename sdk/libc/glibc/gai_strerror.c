#include <netdb.h>

const char *gai_strerror(int code) {
  // By the negative of the code.
  static const char *const kTexts[] = {
      "Unknown error",
      "Bad value for ai_flags",
      "Name or service not known",
      "Temporary failure in name resolution",
      "Non-recoverable failure in name resolution",
      "No address associated with hostname",
      "ai_family not supported",
      "ai_socktype not supported",
      "Servname not supported for ai_socktype",
      "Address family for hostname not supported",
      "Memory allocation failure",
      "System error",
  };
  return kTexts[code < 0 && code >= EAI_SYSTEM ? -code : 0];
}
