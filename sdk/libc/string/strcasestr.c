// Rabin and Karp's search. musl's takes quadratic time.
#define _GNU_SOURCE
#include <ctype.h>
#include <stdint.h>
#include <string.h>

// A prime modulus, because texts with a simple pattern collide modulo a power of two.
static uint32_t Step(uint32_t hash, uint32_t added) {
  return ((uint64_t)hash * 16807 + added) % INT32_MAX;
}

static uint32_t Folded(char character) { return tolower((unsigned char)character); }

char *strcasestr(const char *text, const char *word) {
  const size_t size = strlen(word);
  // Hashing is slower until many characters of false starts have been compared.
  for (size_t spare = 2 * size + 64;; ++text, spare += 4) {
    size_t same = 0;
    while (same < size && Folded(text[same]) == Folded(word[same])) ++same;
    if (same == size) return (char *)text;
    if (text[same] == '\0') return NULL;
    if (same > spare) break;
    spare -= same;
  }
  uint32_t wanted = 0;
  uint32_t hash = 0;
  uint32_t weight = 1;
  for (size_t i = 0; i < size; ++i) {
    if (text[i] == '\0') return NULL;
    wanted = Step(wanted, Folded(word[i]));
    hash = Step(hash, Folded(text[i]));
    weight = Step(weight, 0);
  }
  for (; hash != wanted || strncasecmp(text, word, size) != 0; ++text) {
    if (text[size] == '\0') return NULL;
    hash =
        Step(hash, Folded(text[size]) + INT32_MAX - (uint64_t)weight * Folded(*text) % INT32_MAX);
  }
  return (char *)text;
}
