// Ends the program with any of the 256 exit statuses. See plain_exit.c for the alternative.

__attribute__((import_module("wasi:cli/exit@0.2.6"), import_name("exit-with-code"))) void
backtab_exit_with_code(unsigned char status);

_Noreturn void backtab_host_exit(int status) {
  backtab_exit_with_code((unsigned char)status);
  __builtin_unreachable();
}
