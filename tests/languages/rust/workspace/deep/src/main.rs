//! Recursions that are far deeper than a thread's stack.
use std::{hint::black_box, panic, thread, time::Duration};

fn descend(red_zone: usize, depth: u32, bottom: fn()) -> u32 {
    stacker::maybe_grow(red_zone, 1 << 20, || {
        let frame = black_box([1u8; 500]);
        if depth == 0 {
            bottom();
            return 0;
        }
        descend(red_zone, depth - 1, bottom) + u32::from(frame[9])
    })
}

fn grow() {
    assert!(panic::catch_unwind(|| descend(32 << 10, 20_000, || panic!())).is_err());
    let block = || thread::sleep(Duration::from_millis(1));
    assert_eq!(descend(32 << 10, 20_000, block), 20_000);
}

fn main() {
    let overflow = || _ = descend(0, u32::MAX, || ());
    match std::env::args().nth(1).as_deref() {
        Some("main") => stacker::grow(1 << 20, overflow),
        Some(_) => thread::spawn(overflow).join().unwrap(),
        None => thread::scope(|scope| {
            scope.spawn(grow);
            grow();
        }),
    }
}
