// A loop that repeats a key must not read past it. LLVM 22's vectorizer does that if the counter is
// narrower than the limit, so rustc runs without the loop vectorizer.
// Options: -Copt-level=3 -Ctarget-feature=+simd128
// Options: -Copt-level=3 -Ctarget-feature=+simd128 -Clto=thin

use std::hint::black_box;
use std::process::ExitCode;

#[inline(never)]
unsafe fn apply_key(data: &mut [u8], length: u64, key: &[u8]) {
    let mut index = 0u32;
    while u64::from(index) < length {
        *data.get_unchecked_mut(index as usize) ^= key.get_unchecked(index as usize % 4);
        index = index.wrapping_add(1);
    }
}

fn main() -> ExitCode {
    let mut data = [0; 48];
    let mut key = [b'-'; 48];
    key[..4].copy_from_slice(b"wxyz");
    unsafe { apply_key(black_box(&mut data), black_box(48), black_box(&key)) };
    if data.chunks(4).all(|chunk| chunk == b"wxyz") {
        return ExitCode::SUCCESS;
    }
    println!("got {}", String::from_utf8_lossy(&data));
    ExitCode::FAILURE
}
