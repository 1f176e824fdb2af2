# Forms of code that clang emits rarely or never, for continuations.cc.
    .functype capture (i32) -> (i32)

# Two results: capture(n) and 5.
    .section .text.two_results,"",@
two_results:
    .functype two_results (i32) -> (i32, i64)
    local.get 0
    call capture
    i64.const 5
    end_function

# 1000 + (n ? 100 + n - 5 : 7) + 20, with operands below an `if`, a loop and a call.
    .section .text.below_blocks,"",@
    .globl below_blocks
below_blocks:
    .functype below_blocks (i32) -> (i32)
    i32.const 1000
    local.get 0
    if i32
    f64.const 100.0
    loop i32
    local.get 0
    call two_results
    i32.wrap_i64
    i32.sub
    end_loop
    f64.convert_i32_s
    f64.add
    i32.trunc_f64_s
    else
    i32.const 7
    call capture
    end_if
    local.get 0
    if
    i32.const 0
    call capture
    drop
    end_if
    i32.const 20
    i32.add
    i32.add
    end_function

# The driver does not rewrite a block with a parameter.
    .section .text.block_parameter,"",@
    .globl block_parameter
block_parameter:
    .functype block_parameter (i32) -> (i32)
    local.get 0
    block (i32) -> (i32)
    call capture
    end_block
    end_function
