//! Replaces `symbolize/gimli.rs` in the crate backtrace, which is also part of std.

use super::{BytesOrWideString, ResolveWhat, SymbolName};
use core::ffi::c_void;

unsafe extern "C" {
    /// Describes the functions at an address, the innermost first: name, file, line and column, each
    /// followed by a NUL. Returns the length of that text, and stores it if it fits.
    static backtab_symbolize: unsafe extern "C" fn(*mut c_void, *mut u8, usize) -> usize;
}

pub struct Symbol<'a> {
    address: *mut c_void,
    name: Option<&'a str>,
    file: Option<&'a str>,
    line: Option<&'a str>,
    column: Option<&'a str>,
}

impl Symbol<'_> {
    pub fn addr(&self) -> Option<*mut c_void> {
        Some(self.address)
    }

    pub fn name(&self) -> Option<SymbolName<'_>> {
        Some(SymbolName::new(self.name?.as_bytes()))
    }

    pub fn filename_raw(&self) -> Option<BytesOrWideString<'_>> {
        Some(BytesOrWideString::Bytes(self.file?.as_bytes()))
    }

    #[cfg(feature = "std")]
    pub fn filename(&self) -> Option<&std::path::Path> {
        self.file.map(std::path::Path::new)
    }

    pub fn lineno(&self) -> Option<u32> {
        self.line?.parse().ok()
    }

    pub fn colno(&self) -> Option<u32> {
        self.column?.parse().ok()
    }
}

pub unsafe fn resolve(what: ResolveWhat<'_>, visit: &mut dyn FnMut(&super::Symbol)) {
    let address = what.address_or_ip();
    let mut bytes = alloc::vec![0; unsafe { backtab_symbolize(address, core::ptr::null_mut(), 0) }];
    unsafe { backtab_symbolize(address, bytes.as_mut_ptr(), bytes.len()) };
    let text = core::str::from_utf8(&bytes).unwrap_or("");
    let mut fields = text.split('\0').map(|field| (!field.is_empty()).then_some(field));
    while let [Some(name), Some(file), Some(line), Some(column)] = [(); 4].map(|()| fields.next()) {
        let symbol = Symbol { address, name, file, line, column };
        // SAFETY: the public type has no lifetime, but `visit` cannot keep what it borrows from it.
        let inner = unsafe { core::mem::transmute::<Symbol<'_>, Symbol<'static>>(symbol) };
        visit(&super::Symbol { inner });
    }
}

pub unsafe fn clear_symbol_cache() {}
