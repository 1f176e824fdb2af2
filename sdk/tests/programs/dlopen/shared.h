// What the host and its modules have in common.
#ifndef BACKTAB_SDK_TESTS_PROGRAMS_DLOPEN_SHARED_H_
#define BACKTAB_SDK_TESTS_PROGRAMS_DLOPEN_SHARED_H_

struct Failure {
  const char* who;
};

inline int& Instances() {
  static int instances;
  return instances;
}

void Say(const char* who, const char* what);

#endif  // BACKTAB_SDK_TESTS_PROGRAMS_DLOPEN_SHARED_H_
