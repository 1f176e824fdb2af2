// Calls variadic functions without a prototype.
struct Pair {
  int first, second;
};

void report(), one(), misdeclared();
struct Pair swapped();
int open(), fcntl(), dprintf(), fflush();

void main() {
  report("none\n");
  report("%d\n", 7);
  report("%f\n", 1.5F);
  report("%c %lld %s %f %d %Lf\n", 'c', 1LL << 40, "s", 2.5, -1, 3.5L);
  report("%d\n", swapped(0.0, (struct Pair){1, 2}).first);
  one("%d\n", 8, 9.0);
  for (int i = 0; i < 1000000; ++i) report("", i);
  misdeclared();
  const int descriptor = fcntl(open("/dev/null", 0), 0 /* F_DUPFD */, 40);
  fflush((void *)0);
  dprintf(1, "%d\n", descriptor);
}
