// musl's wordexp starts a shell for every call, but a disk may have none.
#include <pthread.h>
#include <stdlib.h>
#include <wordexp.h>

#include "word_expansion.h"
#include "word_fields.h"

int wordexp(const char *restrict input, wordexp_t *restrict words, int flags) {
  if (flags & WRDE_REUSE) wordfree(words);
  // Cancellation would leak memory and leave a shell running.
  int cancel_state = 0;
  pthread_setcancelstate(PTHREAD_CANCEL_DISABLE, &cancel_state);
  struct Text marked = {0};
  struct List fields = {0};
  const int error = __expand_words(input, flags, &marked);
  if (!error) __add_fields(&marked, &fields);
  free(marked.bytes);
  pthread_setcancelstate(cancel_state, NULL);

  // Callers free the result after WRDE_NOSPACE. Other errors leave it as it was.
  if (error && error != WRDE_NOSPACE) return error;
  if (!(flags & WRDE_APPEND)) {
    words->we_wordc = 0;
    words->we_wordv = NULL;
  }
  if (!(flags & WRDE_DOOFFS) && !words->we_wordv) words->we_offs = 0;
  return __list_move(&fields, &words->we_wordv, words->we_offs, &words->we_wordc) ? error
                                                                                  : WRDE_NOSPACE;
}

void wordfree(wordexp_t *words) {
  if (!words || !words->we_wordv) return;
  for (size_t i = 0; i < words->we_wordc; ++i) free(words->we_wordv[words->we_offs + i]);
  free((void *)words->we_wordv);
  words->we_wordv = NULL;
  words->we_wordc = 0;
}
