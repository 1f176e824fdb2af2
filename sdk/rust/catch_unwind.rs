// Added to std's `panicking.rs`, whose `catch_unwind` calls this in place of the intrinsic.
//
// LLVM 22 loses the values that pass through a handler (sdk/driver/handler_phis.h), and cannot enter
// a loop through one (handler_loops.h). So the handler stays in a function that has neither.

#[inline(never)]
unsafe fn catch_in_own_frame(call: fn(*mut u8), data: *mut u8, catch: fn(*mut u8, *mut u8)) -> i32 {
    // SAFETY: the caller meets the conditions of the intrinsic.
    unsafe {
        // Link-time optimization would otherwise inline a function that all callers pass.
        let (call, catch) = crate::ptr::read_volatile(&(call, catch));
        crate::intrinsics::catch_unwind(call, data, catch)
    }
}
