// What the functions of panics.ts call. All that they observe goes into one hash.

use std::any::Any;
use std::cell::Cell;
use std::future::{poll_fn, Future};
use std::panic::{catch_unwind, resume_unwind, AssertUnwindSafe};
use std::pin::pin;
use std::task::{Context, Poll, Waker};

thread_local! {
    static HASH: Cell<u32> = const { Cell::new(0) };
    static STATE: Cell<u32> = const { Cell::new(1) };
}

#[inline(never)]
fn trace(value: u32) {
    HASH.set((HASH.get().rotate_left(7) ^ value).wrapping_mul(0x9e37_79b1));
}

#[inline(never)]
fn below(limit: u32) -> u32 {
    STATE.set(STATE.get().wrapping_mul(69069).wrapping_add(1));
    (STATE.get() >> 16) % limit
}

fn chance() -> bool {
    below(2) == 0
}

fn rounds() -> u32 {
    1 + below(3)
}

/// Panics without a message.
#[inline(never)]
fn fail(code: u32) -> ! {
    resume_unwind(Box::new(code))
}

fn code_of(payload: Box<dyn Any + Send>) -> u32 {
    *payload.downcast().unwrap()
}

#[inline(never)]
fn work(input: u32) -> u32 {
    trace(input);
    match below(8) {
        0 => fail(input),
        other => input.wrapping_add(other),
    }
}

trait Variable {
    fn bits(&self) -> u32;
    fn mix(&self, value: u32);
}

macro_rules! variable {
    ($type:ty) => {
        impl Variable for Cell<$type> {
            #[inline(always)]
            fn bits(&self) -> u32 {
                self.get() as u32
            }

            #[inline(always)]
            fn mix(&self, value: u32) {
                self.set((self.bits().wrapping_mul(5) ^ value) as $type);
            }
        }
    };
}
variable!(u32);
variable!(u64);
variable!(f64);

struct Guard<'a, T: Variable>(&'a T);

impl<T: Variable> Drop for Guard<'_, T> {
    #[inline(always)]
    fn drop(&mut self) {
        trace(self.0.bits());
        self.0.mix(1);
    }
}

/// Catches a panic of its own, possibly while another one unwinds.
struct CatchingGuard<'a, T: Variable>(&'a T);

impl<T: Variable> Drop for CatchingGuard<'_, T> {
    #[inline(always)]
    fn drop(&mut self) {
        let outcome = catch_unwind(AssertUnwindSafe(|| {
            self.0.mix(work(2));
            self.0.mix(work(3));
        }));
        trace(self.0.bits() ^ outcome.map_or_else(code_of, |()| 0));
    }
}

async fn pause() {
    poll_fn(|_| if chance() { Poll::Pending } else { Poll::Ready(()) }).await
}

fn finish(future: impl Future<Output = ()>) {
    let mut future = pin!(future);
    while future.as_mut().poll(&mut Context::from_waker(Waker::noop())).is_pending() {}
}

/// Prints the hash of many calls, which panic in different places.
fn check(name: &str, function: fn(u32)) {
    HASH.set(0);
    for start in 0..200 {
        STATE.set(start * 7919);
        trace(catch_unwind(|| function(start)).map_or_else(code_of, |()| 0));
    }
    println!("{name}: {:08x}", HASH.get());
}
