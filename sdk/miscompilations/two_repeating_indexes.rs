// LLVM's vectorizer checks that the ring's index does not wrap, and wrongly concludes that the
// key's does not either. No threshold prevents that, so rustc runs without the loop vectorizer.
// https://github.com/llvm/llvm-project/issues/215690
// Options: -Copt-level=3 -Ctarget-feature=+simd128

use std::hint::black_box;
use std::process::ExitCode;

#[inline(never)]
fn unmask(out: &mut [u8], ring: &[u8; 256], head: usize, key: &[u8; 4]) {
    for (index, byte) in out.iter_mut().enumerate() {
        *byte = ring[head.wrapping_add(index) % 256] ^ key[index % 4];
    }
}

fn main() -> ExitCode {
    let mut header = [b'-'; 48];
    header[..4].copy_from_slice(b"wxyz");
    let key = header.first_chunk().unwrap();
    let mut out = [0; 48];
    unmask(black_box(&mut out), black_box(&[0; 256]), black_box(3), black_box(key));
    if out.chunks(4).all(|chunk| chunk == b"wxyz") {
        return ExitCode::SUCCESS;
    }
    println!("got {}", String::from_utf8_lossy(&out));
    ExitCode::FAILURE
}
