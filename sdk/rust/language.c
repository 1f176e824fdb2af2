// Makes the report of a stack overflow name Rust's remedy (sdk/kernel/gate/stack_check.cc).
int backtab_is_rust(void) { return 1; }
