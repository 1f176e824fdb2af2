// What the crate libc has for the common processors, but lacks for 32-bit RISC-V. It is appended to the
// crate's root, where it hides the definitions of a version that has them.
// As part of std, the crate has no prelude.

#[core::prelude::v1::derive(core::clone::Clone, core::marker::Copy)]
#[cfg_attr(feature = "extra_traits", derive(Debug, Eq, Hash, PartialEq))]
#[repr(C, align(16))]
pub struct mcontext_t {
    pub __gregs: [u32; 32],
    __fpregs: [u64; 66],
}

#[core::prelude::v1::derive(core::clone::Clone, core::marker::Copy)]
#[cfg_attr(feature = "extra_traits", derive(Debug, Eq, Hash, PartialEq))]
#[repr(C)]
pub struct ucontext_t {
    pub uc_flags: u32,
    pub uc_link: *mut ucontext_t,
    pub uc_stack: stack_t,
    pub uc_sigmask: sigset_t,
    pub uc_mcontext: mcontext_t,
}

unsafe extern "C" {
    pub fn getrandom(buffer: *mut c_void, length: usize, flags: u32) -> isize;
}
