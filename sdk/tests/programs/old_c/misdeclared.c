// Has prototypes that are variadic where the functions are not, and the reverse.
int report(const char *format, int a);
void one(const char *format, ...);
void three(const char *format, ...);

void misdeclared(void) {
#ifndef WITH_LTO
  report("fixed %d\n", 1);
  one("variadic %d\n", 2);
  three("%d %f %lld\n", 3, 4.5, 1LL << 41);
#endif
}
