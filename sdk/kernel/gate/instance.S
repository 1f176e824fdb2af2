# Entering and leaving the instance of a program that runs on a shared kernel. Threads and processes
# share the instance's globals, and switch only inside the kernel.
    .globaltype __stack_pointer, i32
    .globaltype __tls_base, i32
    .tabletype __indirect_function_table, funcref

    .section .bss.backtab_gate_is_open,"",@
    .globl backtab_gate_is_open
backtab_gate_is_open:
    .int8 0
    .size backtab_gate_is_open, 1

# Reserves the place in the function table at which the host puts the kernel's entry.
    .section .text.backtab_gate_slot,"",@
    .globl backtab_gate_slot
    .type backtab_gate_slot,@function
backtab_gate_slot:
    .functype backtab_gate_slot (i32, i32, i32, i32, i32, i32, i32, i32) -> (i64)
    unreachable
    end_function

# Takes six arguments and the call's number, and adds the stack pointer.
    .section .text.backtab_gate_call,"",@
    .globl backtab_gate_call
    .type backtab_gate_call,@function
backtab_gate_call:
    .functype backtab_gate_call (i32, i32, i32, i32, i32, i32, i32) -> (i64)
    .local i32, i32
    global.get __tls_base
    local.set 8
    local.get 0
    local.get 1
    local.get 2
    local.get 3
    local.get 4
    local.get 5
    local.get 6
    global.get __stack_pointer
    local.tee 7
    i32.const backtab_gate_slot
    call_indirect (i32, i32, i32, i32, i32, i32, i32, i32) -> (i64)
    local.get 8
    global.set __tls_base
    local.get 7
    global.set __stack_pointer
    end_function

# The base of each thread. Takes a function, its argument, a stack pointer and a thread pointer.
    .section .text.backtab_enter,"",@
    .globl backtab_enter
    .type backtab_enter,@function
    .export_name backtab_enter, backtab_enter
    .no_dead_strip backtab_enter
backtab_enter:
    .functype backtab_enter (i32, i32, i32, i32) -> ()
    local.get 2
    global.set __stack_pointer
    local.get 3
    global.set __tls_base
    i32.const 0
    i32.const 1
    i32.store8 backtab_gate_is_open
    local.get 1
    local.get 0
    call_indirect (i32) -> ()
    end_function

    .section .text.backtab_call_on_stack,"",@
    .globl backtab_call_on_stack
    .type backtab_call_on_stack,@function
backtab_call_on_stack:
    .functype backtab_call_on_stack (i32, i32, i32) -> ()
    global.get __stack_pointer
    local.get 2
    global.set __stack_pointer
    local.get 1
    local.get 0
    call_indirect (i32) -> ()
    global.set __stack_pointer
    end_function

    .section .text.backtab_stack_pointer,"",@
    .globl backtab_stack_pointer
    .type backtab_stack_pointer,@function
backtab_stack_pointer:
    .functype backtab_stack_pointer () -> (i32)
    global.get __stack_pointer
    end_function
