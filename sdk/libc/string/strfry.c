#define _GNU_SOURCE
#include <stdlib.h>
#include <string.h>

char *strfry(char *text) {
  for (size_t count = strlen(text); count > 1; --count) {
    const size_t chosen = arc4random_uniform(count);
    const char character = text[chosen];
    text[chosen] = text[count - 1];
    text[count - 1] = character;
  }
  return text;
}
