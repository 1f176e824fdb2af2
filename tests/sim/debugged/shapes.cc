// The C++ subject of the debugger's tests.
#include <backtab/assert.h>

#include <cstdio>
#include <stdexcept>
#include <string>
#include <vector>

namespace geometry {

struct Shape {
  virtual ~Shape() = default;
  virtual int Side(int index) const = 0;
};

struct Polygon : Shape {
  [[gnu::noinline]] int Side(int index) const override {
    if (index > 2) throw std::out_of_range(name);  // throw
    return sides[index];
  }

  std::string name = "triangle";
  std::vector<int> sides = {3, 4, 5};
};

}  // namespace geometry

[[gnu::noinline]] int Twice(const geometry::Shape& shape, int index) {
  return 2 * shape.Side(index);  // virtual
}

int main(int argc, char**) {
  const geometry::Polygon polygon;
  std::printf("%d\n", Twice(polygon, 1));
  try {
    Twice(polygon, 3);
  } catch (const std::exception& error) {
    std::puts(error.what());  // caught
  }
  if (argc > 1) Twice(polygon, 7);
  BACKTAB_ALWAYS(polygon.sides.size() == 4, "a square");  // always
}
