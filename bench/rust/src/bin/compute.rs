//! Formats, counts, sorts and compresses words. Prints the milliseconds, and a checksum.
use std::collections::{BTreeSet, HashMap};
use std::{thread, time::Instant};

fn round(mut state: u64) -> usize {
    let mut word = || {
        state = state.wrapping_mul(6364136223846793005).wrapping_add(1);
        format!("word{}", (state >> 33) % 50_000)
    };
    let mut words: Vec<String> = (0..200_000).map(|_| word()).collect();
    let text = words.join(" ");
    let mut counts = HashMap::<&str, usize>::new();
    for word in text.split(' ') {
        *counts.entry(word).or_default() += 1;
    }
    let ranking: BTreeSet<_> = counts.into_iter().map(|(word, count)| (count, word)).collect();
    words.sort();
    words.dedup();
    ranking.len() + words.len() + miniz_oxide::deflate::compress_to_vec(text.as_bytes(), 3).len()
}

fn main() {
    let start = Instant::now();
    // With a thread, the program has preemption points, as a server does.
    let checksum: usize = thread::spawn(|| (0..20).map(round).sum()).join().unwrap();
    println!("{} {checksum}", start.elapsed().as_millis());
}
