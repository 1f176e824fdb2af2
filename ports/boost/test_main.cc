// Boost.Test's shared library takes a function that returns bool, and has no main. Its static
// library takes one that returns a suite, and has main. With this file, one archive serves both.
#include <boost/test/framework.hpp>
#include <boost/test/tree/test_unit.hpp>
#include <boost/test/unit_test.hpp>

using SuiteMaker = boost::unit_test::test_suite* (*)(int, char**);

// A program that has its own main does not define it.
__attribute__((weak)) boost::unit_test::test_suite* init_unit_test_suite(int, char**);

namespace boost {
namespace unit_test {

int unit_test_main(SuiteMaker maker, int argc, char** argv) {
  static SuiteMaker make_suite;
  make_suite = maker;
  const auto initialize = [] {
    master_test_suite_t& master = framework::master_test_suite();
    if (make_suite == nullptr) return false;
    if (test_suite* const suite = make_suite(master.argc, master.argv)) master.add(suite);
    return true;
  };
  return unit_test_main(+initialize, argc, argv);
}

}  // namespace unit_test
}  // namespace boost

__attribute__((weak)) int main(int argc, char** argv) {
  return boost::unit_test::unit_test_main(init_unit_test_suite, argc, argv);
}
