#include <wchar.h>

#include "../choices.h"

int main(void) {
  for (int round = 0; round < ROUNDS; ++round) {
    char format[64] = "";
    AddOneOf(format, "%|%|%|%|%|%*|%'|%I| %|1%|%%%");
    AddOneOf(format, "|||1|2|3|5");
    AddOneOf(format,
             "d|hhd|hu|Lu|qd|lli|i|x|jX|o|f|lf|le|lg|a|s|c|ls|lc|[0-9a-f]|[^x.]|[]-]|[9-1]|y");
    strcat(format, "%n");
    char text[128] = "";
    for (int i = Below(5); i > 0; --i) {
      AddOneOf(text,
               "0|1|7|9|042|-|+|.|e|E|x|0x|p|f| |%|inf|inity|nan|]|4294967297|9223372036854775808");
    }
    _Alignas(16) unsigned char stored[2][512] = {0};
    int taken[2] = {-1, -1};
    wchar_t wide_format[64];
    wchar_t wide[128];
    mbstowcs(wide_format, format, 64);
    mbstowcs(wide, text, 128);
    const int count = sscanf(text, format, stored[0], &taken[0]);
    const int wide_count = swscanf(wide, wide_format, stored[1], &taken[1]);
    printf("%s of '%s': %d %d, %d %d,", format, text, count, taken[0], wide_count, taken[1]);
    for (int i = 0; i < 24; ++i) printf(" %x", stored[i / 12][i % 12]);
    printf("\n");
  }
}
