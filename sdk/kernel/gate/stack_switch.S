# The two sides of a call on a new stack of the engine (stack_chain.h). Both take a ChainedCall. The
# rewrite for fork adds code at their beginning and end, so they have no frame and no `return`.
    .tabletype __indirect_function_table, funcref

# The host replaces this function's entry in the table.
    .section .text.backtab_stack_base,"",@
    .globl backtab_stack_base
    .type backtab_stack_base,@function
backtab_stack_base:
    .functype backtab_stack_base (i32) -> ()
    local.get 0
    i32.load 4
    local.get 0
    i32.load 0
    call_indirect (i32) -> ()
    end_function

    .section .text.backtab_stack_switch,"",@
    .globl backtab_stack_switch
    .type backtab_stack_switch,@function
backtab_stack_switch:
    .functype backtab_stack_switch (i32) -> ()
    local.get 0
    i32.const backtab_stack_base
    call_indirect (i32) -> ()
    end_function
