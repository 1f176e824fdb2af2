// What the driver makes of __builtin_unwind_init. It only marks a program that scans its stack.
void __save_registers(void) {}
