//! Replaces `backtrace/libunwind.rs` in the crate backtrace, which is also part of std.

use core::ffi::c_void;

const MOST_FRAMES: usize = 256;

unsafe extern "C" {
    /// Stores the innermost frames, and returns their number.
    static backtab_capture_stack: unsafe extern "C" fn(*mut Frame, usize) -> usize;
}

#[derive(Clone, Copy)]
#[repr(C)]
pub struct Frame {
    /// The offset in the module that follows the first byte of the call.
    address: usize,
    /// A pointer to the function, or 0 if the program has none.
    function: usize,
}

impl Frame {
    pub fn ip(&self) -> *mut c_void {
        self.address as _
    }

    pub fn symbol_address(&self) -> *mut c_void {
        self.function as _
    }

    pub fn sp(&self) -> *mut c_void {
        core::ptr::null_mut()
    }

    pub fn module_base_address(&self) -> Option<*mut c_void> {
        None
    }
}

#[inline(always)]
pub unsafe fn trace(visit: &mut dyn FnMut(&super::Frame) -> bool) {
    let mut frames = [Frame { address: 0, function: 0 }; MOST_FRAMES];
    let count = unsafe { backtab_capture_stack(frames.as_mut_ptr(), MOST_FRAMES) };
    for &inner in &frames[..count] {
        if !visit(&super::Frame { inner }) {
            break;
        }
    }
}
