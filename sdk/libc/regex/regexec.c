// regexec, with glibc's REG_STARTEND: the subject is a range of bytes, which may contain NUL.
#include "subject.h"

int regexec(const regex_t *restrict pattern, const char *restrict string, size_t count,
            regmatch_t matches[restrict], int flags) {
  const struct Program *program = pattern->__opaque;
  struct Subject subject = {.text = string, .end = -1, .flags = flags};
  if (flags & REG_STARTEND) {
    if (matches[0].rm_so < 0 || matches[0].rm_so > matches[0].rm_eo) return REG_NOMATCH;
    subject.start = matches[0].rm_so;
    subject.end = matches[0].rm_eo;
  }
  if (program->flags & REG_NOSUB) count = 0;
  const int used = (int)(count > pattern->re_nsub ? pattern->re_nsub + 1 : count);

  int status;
  if (program->max_reference > 0) {
    // The search takes linear time, and rules out most text.
    regmatch_t candidate;
    status = __regex_search(program, &subject, &candidate);
    if (status == 0) status = __regex_backtrack(program, &subject, candidate.rm_so, used, matches);
  } else {
    status = __regex_search(program, &subject, used > 0 ? matches : NULL);
    if (status == 0 && used > 1) status = __regex_submatch(program, &subject, used, matches);
  }
  if (status != 0) return status;
  for (size_t i = used; i < count; ++i) matches[i] = (regmatch_t){-1, -1};
  return 0;
}
