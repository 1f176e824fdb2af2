#include "failing_calls.h"

#include <gtest/gtest.h>

namespace backtab {
namespace {

// Lines as wasm-ld writes them.
constexpr char kMap[] =
    "    Addr      Off     Size Out     In      Symbol\n"
    "       -       46        a         main.o:(system)\n"
    "       -       46        a                 system\n"
    "       -       8f        6         /t/libc.a(fork.o):(fork)\n"
    "       -       8f        6                 fork\n"
    "       -       95        6         /t/libc.a(execl.o):(execl)\n"
    "       -       95        6                 execl\n"
    "       -       9b        6         /t/libc.a(execve.o):(execve)\n"
    "       -       9b        6                 execve\n"
    "       -       a1        6         /t/libc.a(clock_settime.o):(clock_settime)\n"
    "       -       a1        6                 clock_settime\n"
    "       -       a7        6         /t/libc.a(read.o):(read)\n"
    "       -       a7        6                 read\n"
    "       -       ad        4         /t/libmissing.a(missing.o):(__kernel_execve)\n"
    "       -       ad        4                 __kernel_execve\n"
    "       -       af        2         /t/libprocesses.a(processes.o):(__kernel_clone)\n"
    "       -       af        2                 __kernel_clone\n"
    "       -       b1        4         /t/libmissing.a(missing.o):(__kernel_clock_settime64)\n"
    "       -       b1        4                 __kernel_clock_settime64\n";

constexpr char kReferences[] =
    "reference\textracted\tsymbol\n"
    "main.o\t/t/libc.a(fork.o)\tfork\n"
    "main.o\t/t/libc.a(execl.o)\texecl\n"
    "/t/libc.a(execl.o)\t/t/libc.a(execve.o)\texecve\n"
    "libown.a(x.o)\t/t/libc.a(clock_settime.o)\tclock_settime\n"
    "main.o\t/t/libc.a(read.o)\tread\n"
    "main.o\t/t/libc.a(popen.o)\tpopen\n";

TEST(FailingCalls, AreThoseThatTheProgramItselfCallsAndThatAreLinked) {
  EXPECT_EQ(FailingCalls(kMap, kReferences, {"/t/"}),
            (std::set<std::string>{"clock_settime", "execl", "fork"}));
  EXPECT_TRUE(FailingCalls("", kReferences, {"/t/"}).empty());
}

}  // namespace
}  // namespace backtab
