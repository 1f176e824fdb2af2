# The check that the driver inserts where a function allocates its frame (stack_check.h).
    .globaltype __stack_pointer, i32
    .globaltype __tls_base, i32
    .functype backtab_stack_check (i32) -> ()

    .section .text.__kernel_move_stack,"",@
    .globl __kernel_move_stack
    .type __kernel_move_stack,@function
__kernel_move_stack:
    .functype __kernel_move_stack (i32) -> ()
    local.get 0
    global.get __tls_base
    i32.const backtab_stack_limit@TLSREL
    i32.add
    i32.load 0
    i32.lt_u
    if
    local.get 0
    call backtab_stack_check
    end_if
    local.get 0
    global.set __stack_pointer
    end_function
