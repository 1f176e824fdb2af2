// Keeps vectors alive across all that the rewriter implements. Prints checksums.
#include <pthread.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <ucontext.h>
#include <unistd.h>

#include <csetjmp>
#include <cstdarg>
#include <cstdio>

namespace {

using Lanes = unsigned __attribute__((vector_size(16)));

volatile unsigned count = 5000;
volatile Lanes flag;
std::jmp_buf target;
ucontext_t outer, inner;

[[gnu::noinline]] Lanes Print(const char* what, Lanes lanes) {
  std::printf("%s %x %x %x %x\n", what, lanes[0], lanes[1], lanes[2], lanes[3]);
  std::fflush(stdout);
  return lanes * 48271 + 1;
}

[[gnu::noinline]] Lanes Deep(Lanes lanes, unsigned depth) {
  return depth == 0 ? lanes : (Deep(lanes + depth, depth - 1) >> 1) ^ lanes;
}

[[gnu::noinline]] Lanes Throw(Lanes lanes) {
  if (count > 0) throw lanes + 1;
  return lanes;
}

[[gnu::noinline]] Lanes Catch(Lanes lanes) {
  try {
    lanes = Print("try", lanes);
    try {
      lanes += Throw(lanes = Print("inner", lanes));
    } catch (int) {
      lanes = Lanes{1, 2, 3, 4};
      Throw(lanes);
    }
  } catch (const Lanes& thrown) {
    lanes *= thrown;
  }
  return lanes;
}

[[gnu::noinline]] Lanes Jump(const Lanes lanes) {
  if (setjmp(target) == 0) std::longjmp(target, 1);
  return lanes * 3;
}

[[gnu::noinline]] Lanes Switch(Lanes lanes) {
  static char stack[65536];
  getcontext(&inner);
  inner.uc_stack.ss_sp = stack;
  inner.uc_stack.ss_size = sizeof stack;
  inner.uc_link = &outer;
  makecontext(&inner, [] { Print("context", Lanes{count}); }, 0);
  swapcontext(&outer, &inner);
  return lanes * 5;
}

[[gnu::noinline]] Lanes Spin(Lanes lanes) {
  const auto set = [](void* result) {
    usleep(1000);
    flag = Lanes{1, 2, 3, 4};
    return result;
  };
  pthread_t thread;
  pthread_create(&thread, nullptr, set, nullptr);
  for (Lanes seen = {}; seen[0] + seen[3] != 5;) seen = flag;
  pthread_join(thread, nullptr);
  return lanes + flag;
}

[[gnu::noinline]] Lanes Fork(Lanes lanes, pid_t& child) {
  child = fork();
  return lanes * 7;
}

[[gnu::noinline]] Lanes Share(Lanes lanes, int flags, int file) {
  const unsigned size = count;
  auto* cells =
      static_cast<unsigned*>(mmap(nullptr, 65536, PROT_READ | PROT_WRITE, flags, file, 0));
  pid_t child = 0;
  lanes += Fork(lanes, child);
  if (child == 0) {
    for (unsigned i = 1; i < size; ++i) cells[i] = i * lanes[1];
    __builtin_memcpy(cells + 8191, &lanes, sizeof lanes);  // in two pages
    cells[12000] = lanes[2];
    _exit(0);
  }
  waitpid(child, nullptr, 0);
  for (unsigned i = 0; i < 16384; ++i) lanes += cells[i];
  return lanes;
}

[[gnu::noinline]] Lanes Variadic(int first, ...) {
  va_list list;
  va_start(list, first);
  const Lanes lanes = va_arg(list, Lanes);
  va_end(list);
  return lanes + first;
}

}  // namespace

int main() {
  Lanes lanes = {1, 2, 3, count};
  lanes += Print("deep", Deep(lanes, count * 8));
  lanes += Print("catch", Catch(lanes));
  lanes += Print("jump", Jump(lanes));
  lanes += Print("switch", Switch(lanes));
  lanes += Print("spin", Spin(lanes));
  lanes += Print("shared", Share(lanes, MAP_SHARED | MAP_ANONYMOUS, -1));
  lanes += Print("private", Share(lanes, MAP_PRIVATE | MAP_ANONYMOUS, -1));
  const int file = fileno(std::tmpfile());
  if (ftruncate(file, 65536) != 0) return 1;
  lanes += Print("mapped", Share(lanes, MAP_SHARED, file));
  if (pread(file, &lanes, sizeof lanes, 32768) < 0) return 1;
  lanes += Print("variadic", Variadic(1, lanes));
  void* volatile pointer = reinterpret_cast<void*>(Deep);
  Print("cast", reinterpret_cast<Lanes (*)(Lanes, unsigned, Lanes)>(pointer)(lanes, 3, -lanes));
}
