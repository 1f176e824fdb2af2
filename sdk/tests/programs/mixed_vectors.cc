// Two files, with and without -DMAIN, that pass vectors with LANES lanes.
#include <algorithm>

#ifndef LANES
#define LANES 1
#endif

template <typename T>
using Vector [[gnu::vector_size(LANES * sizeof(T))]] = T;

Vector<double> Sum(Vector<signed char> a, int b, Vector<float> c, Vector<long long> d);
long Common(const short* one, const short* other);

#ifdef MAIN
int main() {
  short one[9] = {-1, 2, 3}, other[9] = {-1, 2, -3};
  return std::mismatch(one, one + 9, other).first != one + 2 || Common(one, other) != 2 ||
         Sum(Vector<signed char>{-1}, 20, Vector<float>{.5}, Vector<long long>{300})[0] != 319.5;
}
#else
Vector<double> Sum(Vector<signed char> a, int b, Vector<float> c, Vector<long long> d) {
  return Vector<double>{static_cast<double>(a[0] + b + d[0]) + c[0]};
}

long Common(const short* one, const short* other) {
  return std::mismatch(one, one + 9, other).first - one;
}
#endif
