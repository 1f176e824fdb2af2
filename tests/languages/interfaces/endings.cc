// Implements endings.wit. With -DCOMMAND it saves three files and
// computes.
#include <unistd.h>

#include <cassert>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <exception>
#include <stdexcept>
#include <string>
#include <string_view>
#include <thread>

#define EXPORT(name) extern "C" __attribute__((export_name(name)))

EXPORT("save") void Save(uint32_t first, uint32_t count) {
  for (uint32_t i = first; i < first + count; ++i) {
    FILE* file = std::fopen(("/" + std::to_string(i)).c_str(), "w");
    std::fputs("saved", file);
    std::fclose(file);
  }
}

EXPORT("compute") void Compute(uint32_t first, uint32_t count, bool renames) {
  Save(first, count);
  if (renames) std::rename("/0", "/renamed");
  std::fputs("computing\n", stderr);
  for (volatile uint32_t rounds = 0;;) rounds = rounds + 1;
}

#ifdef COMMAND
int main() { Compute(0, 3, true); }
#else
[[gnu::noinline]] void ThrowIf(std::string_view how, const char* place) {
  if (how == place) throw std::runtime_error(std::string("größe\nin ") + place);
}

[[gnu::noinline]] void ThrowAndCatch(int times) {
  for (int i = 0; i < times; ++i) {
    try {
      throw std::logic_error("caught");
    } catch (const std::exception&) {  // NOLINT(bugprone-empty-catch)
    }
  }
}

[[gnu::noinline]] int Recurse(volatile char* outer) {
  volatile char frame[4096];
  frame[0] = outer[0];
  return frame[0] == 0 ? Recurse(frame) + frame[0] : 0;
}

namespace {
const bool constructed = (ThrowIf(std::getenv("FAIL") ? "static" : "", "static"), true);
std::string last_how;
}  // namespace

EXPORT("fail") void Fail(char* bytes, size_t size) {
  const std::string how = last_how.assign(bytes, size);
  ThrowAndCatch(how == "storm" ? 5000 : 1);
  ThrowIf(how, "export");
  ThrowIf(how, "storm");
  try {
    ThrowIf(how, "rethrow");
  } catch (...) {
    ThrowAndCatch(1);
    throw;
  }
#ifdef THREADS
  std::thread([&] { ThrowIf(how, "thread"); }).join();
#endif
  if (how == "int") throw 7;
  assert(how != "assert");
  if (volatile char zero = 0; how == "overflow") Recurse(&zero);
  if (how == "abort") {
    std::fputs("libc++abi: only a line of the log\n", stderr);
    std::abort();
  }
}
EXPORT("cabi_post_fail") void AfterFail() { ThrowIf(last_how, "post-return"); }

extern "C" __attribute__((import_module("[export]test:endings/api"),
                          import_name("[resource-new]thing"))) int
NewThing(std::string* failing);

EXPORT("test:endings/api#[constructor]thing") int Construct(char* bytes, size_t size) {
  ThrowIf({bytes, size}, "constructor");
  return NewThing(new std::string(bytes, size));
}
EXPORT("test:endings/api#[method]thing.method") void Method(std::string* failing) {
  ThrowIf(*failing, "method");
}
EXPORT("test:endings/api#[dtor]thing") void Destroy(std::string* failing) {
  ThrowIf(*failing, "destructor");
}
#endif
