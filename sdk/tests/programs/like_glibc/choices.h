// Makes texts of seeded choices.
#include <stdio.h>
#include <string.h>

#include "../glibc/random.h"

#ifndef ROUNDS
#define ROUNDS 3000
#endif

// Appends one of the alternatives, which bars separate.
static inline void AddOneOf(char *text, const char *alternatives) {
  int count = 1;
  for (const char *each = alternatives; *each != '\0'; ++each) count += *each == '|';
  for (int skipped = Below(count); skipped > 0; --skipped)
    alternatives = strchr(alternatives, '|') + 1;
  strncat(text, alternatives, strcspn(alternatives, "|"));
}
