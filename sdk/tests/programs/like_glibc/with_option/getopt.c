#include <getopt.h>
#include <unistd.h>

#include "../choices.h"

int main(void) {
  static int flag;
  static const struct option kNames[] = {{"alpha", 0, NULL, 'a'}, {"beta", 1, NULL, 'b'},
                                         {"color", 2, NULL, 300}, {"colour", 2, NULL, 300},
                                         {"column", 0, &flag, 7}, {0}};
  setvbuf(stdout, NULL, _IONBF, 0);
  dup2(1, 2);
  for (int round = 0; round < ROUNDS / 6; ++round) {
    char letters[16] = "";
    AddOneOf(letters, "|||+|-|:|+:");
    strcat(letters, "ab:c::W;");
    char texts[7][16] = {"tool"};
    char *words[8] = {texts[0]};
    const int count = 1 + Below(7);
    for (int i = 1; i < count; ++i) {
      AddOneOf(words[i] = texts[i],
               "one|two|-|--|-a|-b|-bx|-ab|-c|-acx|-z|-az|-:|-W|-Wbe=1|al|--alpha|--alpha=1|--be|"
               "--beta=|--colo|--col|--colu|--color=x|--none=1|-alp|-colo|-xy");
    }
    const int kind = Below(3);
    printf("%d %s:", kind, letters);
    optind = 0;
    for (int result = 0; result != -1;) {
      int index = -1;
      result = kind == 0   ? getopt(count, words, letters)
               : kind == 1 ? getopt_long(count, words, letters, kNames, &index)
                           : getopt_long_only(count, words, letters, kNames, &index);
      printf(" (%d %d %d %s", result, optind, index, optarg ? optarg : "none");
      printf(" %d)", result == '?' || result == ':' ? optopt : flag);
    }
    for (int i = 1; i < count; ++i) printf(" %s", words[i]);
    printf("\n");
  }
}
