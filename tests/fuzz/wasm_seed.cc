// A small program with something for each pass of the driver. It is never run; wasm-seeds.ts makes
// the first inputs of wasm_fuzzer.cc from it.

using Vector = int __attribute__((vector_size(16)));

extern "C" {

int imported(int);

// The passes find these by their names.
#define RUNTIME [[gnu::noinline, gnu::weak]]
RUNTIME void __kernel_move_stack(int pointer) { imported(pointer); }
RUNTIME void __kernel_preempt() { imported(1); }
RUNTIME int __kernel_preempt_now() { return imported(2); }
RUNTIME int __unwind_stack(int top, int limit) { return imported(top + limit); }
RUNTIME void __rewind_stack(int frames, int result) { imported(frames + result); }
RUNTIME int __take_frames() { return imported(3); }
RUNTIME int __backtab_dynamic_call(int pointer, int arguments, int result) {
  return imported(pointer + arguments + result);
}
RUNTIME int _Unwind_RaiseException(int exception) { return imported(exception) + 1; }
#ifdef FORK
RUNTIME int __with_continuation(int value) { return __unwind_stack(value, 0) + 1; }
#endif

char storage_mark[32] = "backtab:storage";
thread_local int per_thread = 1;
volatile int flag;
int counter;

int Recursive(int depth) {
  char frame[64];
  imported(static_cast<int>(reinterpret_cast<long>(frame)));
  return depth == 0 ? __unwind_stack(per_thread, 0) : Recursive(depth - 1) * Recursive(depth / 2);
}

double Convert(long long whole, float part) { return static_cast<double>(whole) + part; }

int (*pointers[])(int) = {Recursive, reinterpret_cast<int (*)(int)>(Convert)};

int Loops(int limit) {
  while (flag == 0) continue;
  while (__atomic_load_n(&counter, __ATOMIC_SEQ_CST) != limit) continue;
  int sum = __atomic_fetch_add(&counter, 1, __ATOMIC_SEQ_CST);
  for (int i = 0; i < limit; ++i) {
    switch (imported(i)) {
      case 0:
        sum += pointers[i & 1](sum);
        break;
      case 1:
        __atomic_compare_exchange_n(&counter, &sum, i, false, __ATOMIC_SEQ_CST, __ATOMIC_SEQ_CST);
        break;
      case 2:
        return __backtab_dynamic_call(sum, 0, 0);
      case 3:
        __builtin_memset(storage_mark, i, static_cast<unsigned>(sum));
        break;
      default:
        break;
    }
  }
  [[clang::musttail]] return Recursive(sum);
}

int Cleanup(Vector vector) {
  const struct Guard {
    ~Guard() { flag = 0; }
  } guard;
  return (vector * Recursive(vector[1]))[flag];
}
}
