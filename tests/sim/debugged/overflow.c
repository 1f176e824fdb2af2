// Overflows its stack.
static int Endless(int depth) { return depth < 0 ? 0 : Endless(depth + 1) + 1; }  // endless

int main(void) { return Endless(0); }
