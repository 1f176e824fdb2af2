//! jemalloc as a server uses it.
use std::{env, hint::black_box, process::Command, thread};
use tikv_jemalloc_ctl::{background_thread, epoch, stats};

#[global_allocator]
static ALLOCATOR: tikv_jemallocator::Jemalloc = tikv_jemallocator::Jemalloc;

const SIZE: usize = 16 << 20;

fn allocated() -> usize {
    epoch::advance().unwrap();
    stats::allocated::read().unwrap()
}

fn main() {
    let before = allocated();
    let block = black_box(vec![0u128; SIZE / 16]);
    assert!((SIZE..SIZE + SIZE / 8).contains(&(allocated() - before)));
    assert!(stats::resident::read().unwrap() > SIZE);
    drop(block);
    assert!(allocated() < SIZE);

    background_thread::write(true).unwrap();
    let fill = || Vec::from_iter((0..500).map(|length| "x".repeat(length)));
    for each in [(); 4].map(|()| thread::spawn(fill)) {
        assert_eq!(each.join().unwrap(), fill());
    }
    if env::args().len() == 1 {
        let mut child = Command::new(env::current_exe().unwrap());
        assert!(child.arg("child").status().unwrap().success());
    }
}
