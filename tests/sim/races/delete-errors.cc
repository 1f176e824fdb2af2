// Errors with `delete`, marked as in memory-errors.c. Any other argument runs only correct code.
#include <string.h>

namespace {

struct Base {
  virtual ~Base() = default;
  virtual void Use() {}
  int value = 0;
};

struct alignas(256) Aligned {};

template <typename T>
T* Deleted() {
  T* const object = new T;
  delete object;
  return object;
}

int* DeletedArray() {
  int* const array = new int[3];
  delete[] array;
  return array;
}

const char* name;

bool Is(const char* wanted) { return strcmp(name, wanted) == 0; }

}  // namespace

// clang-format off
int main(int, char** arguments) {
  name = arguments[1];
  Base local;
  Base* const array = new Base[2];
  if (Is("twice")) delete Deleted<int>();  // SIGABRT: double free
  if (Is("array-twice")) delete[] DeletedArray();  // SIGABRT: double free
  if (Is("aligned-twice")) delete Deleted<Aligned>();  // SIGABRT: double free
  if (Is("local")) delete &local;  // SIGABRT: free of an invalid pointer
  // NOLINTNEXTLINE(bugprone-pointer-arithmetic-on-polymorphic-object)
  if (Is("without-brackets")) delete &array[0];  // SIGABRT: free of an invalid pointer
  if (Is("virtual-call")) Deleted<Base>()->Use();  // SIGSEGV: read after free
  if (Is("member")) Deleted<Base>()->value = 1;  // SIGSEGV: write after free
  Deleted<Aligned>();
  delete[] array;
}
