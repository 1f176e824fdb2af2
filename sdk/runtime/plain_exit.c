// Replaces exit.c with --plain-exit: ends the program through the part of wasi:cli/exit that every
// host has, which knows only success and failure.

__attribute__((import_module("wasi:cli/exit@0.2.0"), import_name("exit"))) void backtab_exit(
    int failed);

_Noreturn void backtab_host_exit(int status) {
  backtab_exit((unsigned char)status != 0);
  __builtin_unreachable();
}
