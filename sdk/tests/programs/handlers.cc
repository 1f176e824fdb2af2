// What exception handlers and terminate handlers see. The argument chooses how the program ends.
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include <exception>

namespace {

struct Named {
  explicit Named(const char* text) : name(text) { printf("made %s\n", name); }
  ~Named() { puts(name); }
  const char* name;
};

thread_local Named plain("plain");
template <typename T>
thread_local Named generic("generic");

[[gnu::noinline]] void Fail(int code) { throw code; }

void Strict(int code) noexcept { Fail(code); }

struct AtExit {
  ~AtExit() noexcept(false) { action(); }
  void (*action)();
};

void Swallow() {
  try {
    Fail(1);
  } catch (int) {
    puts("swallowed");
  }
}

void Unwind(void (*action)()) {
  const AtExit guard{action};
  Fail(2);
}

void Report() {
  try {
    if (std::current_exception()) throw;
    puts("no exception");
  } catch (int code) {
    printf("exception %d\n", code);
  }
  fflush(stdout);
  _exit(0);
}

}  // namespace

int main(int /*argc*/, char** argv) {
  const auto is = [&](const char* way) { return strcmp(argv[1], way) == 0; };
  std::set_terminate(Report);
  try {
    if (is("noexcept")) Strict(3);
    if (is("destructor")) Unwind([] { Fail(4); });
    if (is("after-another")) []() noexcept { Unwind(Swallow); }();
    if (is("called-while-unwinding")) Unwind([] { std::terminate(); });
    Fail(5);
  } catch (int) {
    if (is("in-handler")) Strict(6);
    if (is("called-in-handler")) std::terminate();
    puts(plain.name);
    try {
      Fail(7);
    } catch (int) {
      puts(plain.name);
    }
    puts(generic<int>.name);
  }
  std::terminate();
}
