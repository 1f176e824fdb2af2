// A destructor must see what the closure of `catch_unwind` has stored before its panic. LLVM 22 gives
// it an earlier value if the handler is inlined, which sdk/rust/catch_unwind.rs prevents.
// Options: -Copt-level=3

use std::cell::Cell;
use std::hint::black_box;
use std::panic::{catch_unwind, resume_unwind, AssertUnwindSafe};
use std::process::ExitCode;
use std::sync::atomic::{AtomicU32, Ordering::Relaxed};

static SAVED: AtomicU32 = AtomicU32::new(0);

struct Checkpoint<'a>(&'a Cell<u32>);

impl Drop for Checkpoint<'_> {
    fn drop(&mut self) {
        SAVED.store(self.0.get(), Relaxed);
    }
}

#[inline(never)]
fn write(record: u32, damaged: u32) {
    if black_box(record) == damaged {
        resume_unwind(Box::new(record));
    }
}

#[inline(never)]
fn append(first: u32, damaged: u32) {
    let offset = Cell::new(first);
    let _checkpoint = Checkpoint(&offset);
    write(0, damaged);
    let outcome = catch_unwind(AssertUnwindSafe(|| {
        for record in 1..4 {
            write(record, damaged);
            offset.set(offset.get() * 2 + record);
        }
    }));
    if let Err(payload) = outcome {
        resume_unwind(payload);
    }
}

fn main() -> ExitCode {
    let saved = [1, 2, 3].map(|damaged| {
        let _ = catch_unwind(|| append(black_box(7), black_box(damaged)));
        SAVED.load(Relaxed)
    });
    if saved == [7, 15, 32] {
        return ExitCode::SUCCESS;
    }
    println!("got {saved:?} instead of [7, 15, 32]");
    ExitCode::FAILURE
}
