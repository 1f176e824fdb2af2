// Where glibc's regular expressions differ from musl's, and both are usable.
#include "../regex_report.h"

int main(void) {
  const char *const extended[] = {"\\d",     "\\D", "\\t",  "\\n",      "\\x41", "\\1",
                                  "(a)|\\1", "^*",  "\\b+", "[a-c--@]", "["};
  for (size_t i = 0; i < sizeof extended / sizeof *extended; ++i)
    Report(kExtended, extended[i], "1\t\nAdDtnx41");
  const char *const basic[] = {"a**", "a*\\{2\\}"};
  for (size_t i = 0; i < sizeof basic / sizeof *basic; ++i) Report(kBasic, basic[i], "+aa*");
  const char *const anchored[] = {"\\`a", "a\\'", "\\`b"};
  for (size_t i = 0; i < sizeof anchored / sizeof *anchored; ++i)
    Report(kExtended | REG_NEWLINE, anchored[i], "a\nb\na");
  Report(kExtended | REG_NEWLINE, "\\W", "a\n");
  Report(kExtended | REG_ICASE, "[A-z]", "_");
  Report(kExtended | REG_ICASE, "[Z-a]", "_");

  Report(kExtended, "(a|ab)(b*)", "ab");
  Report(kExtended, "((a)|b)*", "ab");
  Report(kExtended, "(a+){0,2}", "aa");
  Report(kExtended, "(|a)(a*)", "aa");
  Report(kExtended, "(|a|b)(.*)", "b");
  ReportRandom(kMaxGroups);

  regex_t any;
  regmatch_t range = {0, 1};
  regcomp(&any, ".", kBasic);
  printf("NUL: %d\n", regexec(&any, "", 1, &range, REG_STARTEND));
  for (reg_errcode_t error = REG_NOERROR; error <= REG_ERPAREN; ++error) {
    char text[30];
    const size_t size = regerror(error, &any, text, sizeof text);
    printf("%zu %s\n", size, text);
  }
  regfree(&any);
}
