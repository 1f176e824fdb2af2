// After the last token, `rest` is the empty string. musl makes it null.
#include <string.h>

char *strtok_r(char *restrict text, const char *restrict separators, char **restrict rest) {
  if (!text) text = *rest;
  if (!text) return NULL;
  text += strspn(text, separators);
  *rest = text + strcspn(text, separators);
  if (*text == '\0') return NULL;
  if (**rest != '\0') *(*rest)++ = '\0';
  return text;
}
