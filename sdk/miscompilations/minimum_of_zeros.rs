// The back end selects f32x4.pmin for `if a <= b { a } else { b }`, which yields b if both are
// zeros. An unrolled loop gets there through the SLP vectorizer, so rustc runs without it.
// https://github.com/llvm/llvm-project/pull/208454
// Options: -Copt-level=3 -Ctarget-feature=+simd128

use std::hint::black_box;
use std::process::ExitCode;

#[inline(never)]
fn lower(a: &mut [f32; 4], b: &[f32; 4]) {
    for i in 0..4 {
        a[i] = if a[i] <= b[i] { a[i] } else { b[i] };
    }
}

fn main() -> ExitCode {
    let mut a = [-0.0; 4];
    lower(black_box(&mut a), black_box(&[0.0; 4]));
    if a.iter().all(|each| each.is_sign_negative()) {
        return ExitCode::SUCCESS;
    }
    println!("got {a:?} instead of negative zeros");
    ExitCode::FAILURE
}
