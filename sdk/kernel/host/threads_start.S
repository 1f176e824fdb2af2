    .globaltype __stack_pointer, i32
    .globaltype __tls_base, i32
    .tabletype __indirect_function_table, funcref

# The first function of a thread. It begins with the stack and the thread_local variables of another
# thread, and takes its own from the ThreadStart (threads.h) before anything else.
    .section .text.backtab_begin_thread,"",@
    .globl backtab_begin_thread
    .type backtab_begin_thread,@function
backtab_begin_thread:
    .functype backtab_begin_thread (i32) -> ()
    local.get 0
    i32.load 0
    global.set __stack_pointer
    local.get 0
    i32.load 4
    global.set __tls_base
    local.get 0
    local.get 0
    i32.load 8
    call_indirect (i32) -> ()
    end_function
