// Implements endings.wit. With `--cfg command` it saves three files and computes.
use std::{alloc, fs, hint::black_box, panic, process, slice, str};

#[no_mangle]
unsafe extern "C" fn fail(bytes: *const u8, size: usize) {
    let forged = "thread 'worker' panicked at old.rs:1:1:\nonly a line of the log";
    match str::from_utf8(slice::from_raw_parts(bytes, size)).unwrap() {
        "panic" => {
            eprint!("{}", "a line of the log\n".repeat(60_000));
            panic!("größe\n\n{}.", "x".repeat(10_000));
        }
        "memory" => alloc::handle_alloc_error(alloc::Layout::new::<[u8; 123]>()),
        "log" => eprintln!("{forged}"),
        "abort" => process::abort(),
        "log and abort" => {
            eprintln!("{forged}");
            process::abort()
        }
        "silent" => {
            panic::set_hook(Box::new(|_| {}));
            panic!("unseen")
        }
        _ => {}
    }
}

#[no_mangle]
extern "C" fn save(first: u32, count: u32) {
    for i in first..first + count {
        fs::write(format!("/{i}"), "saved").unwrap();
    }
}

#[no_mangle]
extern "C" fn compute(first: u32, count: u32, renames: bool) {
    save(first, count);
    if renames {
        fs::rename("/0", "/renamed").unwrap();
    }
    eprintln!("computing");
    loop {
        black_box(0);
    }
}

#[cfg(not(command))]
mod thing {
    #[export_name = "test:endings/api#[constructor]thing"]
    extern "C" fn new(_: *const u8, _: usize) -> u32 {
        unimplemented!()
    }

    #[export_name = "test:endings/api#[method]thing.method"]
    extern "C" fn method(_: u32) {}
}

#[cfg(command)]
fn main() {
    compute(0, 3, true)
}
