// OpenMP's constructs. It prints the same with g++ and its library.
#include <omp.h>

#include <cstdint>
#include <cstdio>
#include <string>
#include <thread>
#include <vector>

#define CHECK(condition) ((condition) || std::printf("line %d failed\n", __LINE__))

namespace {

int per_thread = -1;
#pragma omp threadprivate(per_thread)

struct Counted {
  Counted() { Add(1); }
  Counted(const Counted& other) : text(other.text) { Add(1); }
  ~Counted() { Add(-1); }
  Counted& operator=(const Counted&) = default;
  static void Add(int change) {
#pragma omp atomic
    alive += change;
  }
  static inline int alive = 0;
  std::string text = "longer than a string holds in itself";
};

template <typename Index>
void Loops(Index count) {
  std::vector<int> visits(count);
  Index last = 0;
  int64_t sum = 0;
#pragma omp parallel
  {
#pragma omp for lastprivate(last) reduction(+ : sum)
    for (Index i = 0; i < count; ++i) last = i, sum += i, ++visits[i];
    CHECK(count == 0 || (last == count - 1 && sum == int64_t(count * (count - 1) / 2)));
#pragma omp barrier
#pragma omp for schedule(static, 3) lastprivate(last)
    for (Index i = count; i > 0; --i) last = i, ++visits[i - 1];
    CHECK(count == 0 || last == 1);
#pragma omp barrier
#pragma omp for schedule(dynamic, 2) lastprivate(last)
    for (Index i = 0; i < count; ++i) {
#pragma omp parallel for schedule(guided)
      for (int j = 0; j < 1; ++j) ++visits[i];
      last = i;
    }
    CHECK(count == 0 || last == count - 1);
#pragma omp for simd schedule(simd : static, 4)
    for (Index i = 0; i < count; ++i) ++visits[i];
  }
  CHECK(visits == std::vector<int>(count, 4));
}

void Order() {
  std::string text;
  std::vector<int> sums(20, 1);
#pragma omp parallel
  {
#pragma omp for ordered schedule(static, 1)
    for (char c = 'a'; c < 'h'; ++c) {
#pragma omp ordered
      text += c;
    }
#pragma omp for ordered(1) schedule(static, 1)
    for (int i = 1; i < 20; ++i) {
#pragma omp ordered depend(sink : i - 1)
      sums[i] += sums[i - 1];
#pragma omp ordered depend(source)
    }
  }
  CHECK(text == "abcdefg" && sums.back() == 20);
}

void Sharing() {
  int outer = 7, copy = 8, sections = 0, masters = 0, unequal = 0, inside = 0;
  omp_nest_lock_t lock;
  omp_init_nest_lock(&lock);
#pragma omp parallel private(outer) firstprivate(copy) reduction(+ : sections, masters, unequal)
  {
    outer = copy++;
    unequal += outer != 8;
#pragma omp single copyprivate(outer)
    outer = 99;
    unequal += outer != 99;
#pragma omp master
    ++masters;
#pragma omp sections
    {
#pragma omp section
      sections += 1;
#pragma omp section
      sections += 10;
    }
#pragma omp critical(named)
    {
      unequal += inside++;
      std::this_thread::yield();
      --inside;
    }
#pragma omp barrier
    omp_set_nest_lock(&lock);
    unequal += inside++ + (omp_test_nest_lock(&lock) != 2);
    std::this_thread::yield();
    --inside;
    omp_unset_nest_lock(&lock);
    omp_unset_nest_lock(&lock);
  }
  omp_destroy_nest_lock(&lock);
  CHECK(outer == 7 && copy == 8 && sections == 11 && masters == 1 && unequal == 0);
}

int Fibonacci(int n) {
  if (n < 2) return n;
  int a = 0, b = 0;
#pragma omp task shared(a) if (n > 5)
  a = Fibonacci(n - 1);
#pragma omp task shared(b) untied
  b = Fibonacci(n - 2);
#pragma omp taskwait
  return a + b;
}

void Tasks() {
  int sum = 0, last = 0, chain = 1, made = 0;
#pragma omp parallel
#pragma omp single
  {
    CHECK(Fibonacci(15) == 610);
    Counted counted;
#pragma omp taskloop reduction(+ : sum) lastprivate(last) firstprivate(counted)
    for (int i = 1; i <= 100; ++i) last = i, sum += i, counted.text += '!';
#pragma omp task depend(out : chain) firstprivate(counted)
    chain += 2, counted.text.clear();
#pragma omp task depend(inout : chain) final(true)
    chain *= 4 + omp_in_final();
#pragma omp task untied
    for (int i = 0; i < 200'000; ++i) {
#pragma omp task
#pragma omp atomic
      ++made;
    }
    CHECK(counted.text.ends_with("itself"));
  }
  CHECK(sum == 5050 && last == 100 && chain == 15 && made == 200'000 && Counted::alive == 0);
}

// A program may divide its work by the number of threads that it has asked for.
void Teams() {
  std::vector<int> parts(3);
#pragma omp parallel num_threads(3)
  per_thread = parts[omp_get_thread_num()] = 10 * omp_get_thread_num() + omp_get_num_threads();
#pragma omp parallel num_threads(3)
  CHECK(per_thread == 10 * omp_get_thread_num() + 3 && omp_in_parallel());
  CHECK(parts == std::vector({3, 13, 23}));
#pragma omp parallel num_threads(3) if (parts[0] == 0)
  CHECK(omp_get_level() == 1 && !omp_in_parallel());

  omp_set_max_active_levels(2);
  std::vector<int> cells(6);
#pragma omp parallel num_threads(2)
#pragma omp parallel num_threads(3)
  ++cells[3 * omp_get_ancestor_thread_num(1) + omp_get_thread_num()];
  omp_set_max_active_levels(1);
  CHECK(cells == std::vector(6, 1) && omp_get_level() == 0);

  int total = 0;
#pragma omp target teams distribute parallel for reduction(+ : total) map(tofrom : total)
  for (int i = 0; i < 10; ++i) total += i;
#pragma omp parallel
#pragma omp single
#pragma omp target nowait map(tofrom : total)
  ++total;
#pragma omp critical
#pragma omp parallel num_threads(3) reduction(+ : total)
  ++total;
  CHECK(total == 49);
}

}  // namespace

int main() {
  for (const int threads : {1, 4}) {
    omp_set_num_threads(threads);
    for (const int count : {0, 1, 5, 13, 100}) {
      Loops<int32_t>(count);
      Loops<uint32_t>(count);
      Loops<int64_t>(count);
      Loops<uint64_t>(count);
    }
    Order();
    Sharing();
    Tasks();
    Teams();
  }
  std::thread(Teams).join();
  std::puts("done");
}
