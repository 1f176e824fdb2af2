// regerror, with musl's texts by default and glibc's with -fglibc-behavior.
#include <regex.h>
#include <string.h>

#include "../behavior/behavior.h"

static const char *const kTexts[][2] = {
    [REG_NOERROR] = {"No error", "Success"},
    [REG_NOMATCH] = {"No match", "No match"},
    [REG_BADPAT] = {"Invalid regexp", "Invalid regular expression"},
    [REG_ECOLLATE] = {"Unknown collating element", "Invalid collation character"},
    [REG_ECTYPE] = {"Unknown character class name", "Invalid character class name"},
    [REG_EESCAPE] = {"Trailing backslash", "Trailing backslash"},
    [REG_ESUBREG] = {"Invalid back reference", "Invalid back reference"},
    [REG_EBRACK] = {"Missing ']'", "Unmatched [, [^, [:, [., or [="},
    [REG_EPAREN] = {"Missing ')'", "Unmatched ( or \\("},
    [REG_EBRACE] = {"Missing '}'", "Unmatched \\{"},
    [REG_BADBR] = {"Invalid contents of {}", "Invalid content of \\{\\}"},
    [REG_ERANGE] = {"Invalid character range", "Invalid range end"},
    [REG_ESPACE] = {"Out of memory", "Memory exhausted"},
    [REG_BADRPT] = {"Repetition not preceded by valid expression",
                    "Invalid preceding regular expression"},
    [REG_EEND] = {"Premature end of regular expression", "Premature end of regular expression"},
    [REG_ESIZE] = {"Regular expression too big", "Regular expression too big"},
    [REG_ERPAREN] = {"Unmatched ) or \\)", "Unmatched ) or \\)"},
};

size_t regerror(int error, const regex_t *restrict pattern, char *restrict buffer, size_t size) {
  (void)pattern;
  const char *text =
      error >= 0 && error <= REG_ERPAREN ? kTexts[error][__glibc_behavior] : "Unknown error";
  const size_t length = strlen(text);
  if (size > 0) {
    const size_t copied = length < size ? length : size - 1;
    memcpy(buffer, text, copied);
    buffer[copied] = '\0';
  }
  return length + 1;
}
