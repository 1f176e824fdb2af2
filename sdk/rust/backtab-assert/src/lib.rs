//! Assertions for backtab's simulator (docs/reference/assertions.md).
//!
//! ```
//! # let (balance, retries) = (1, 0);
//! backtab_assert::always!(balance >= 0, "no account is overdrawn");
//! backtab_assert::sometimes!(retries > 0, "a transfer is retried");
//! ```
//!
//! An assertion never panics. It appends a line of JSON, in the format of Antithesis's SDKs, to the
//! file that the environment names, and does nothing if there is none.

use std::io::Write;
use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

/// The condition must hold each time. A search also reports it if no seed gets here.
#[macro_export]
macro_rules! always {
    ($condition:expr, $message:literal $(,)?) => {
        $crate::__assert!("always", "Always", true, $condition, $message)
    };
}

/// The condition must hold at least once, in some seed.
#[macro_export]
macro_rules! sometimes {
    ($condition:expr, $message:literal $(,)?) => {
        $crate::__assert!("sometimes", "Sometimes", true, $condition, $message)
    };
}

/// Some seed must get here.
#[macro_export]
macro_rules! reachable {
    ($message:literal $(,)?) => {
        $crate::__assert!("reachability", "Reachable", true, true, $message)
    };
}

/// No seed may get here. The name avoids the standard library's `unreachable!`.
#[macro_export]
macro_rules! never_reached {
    ($message:literal $(,)?) => {
        $crate::__assert!("reachability", "Unreachable", false, false, $message)
    };
}

#[doc(hidden)]
#[macro_export]
macro_rules! __assert {
    ($kind:literal, $display:literal, $must_hit:literal, $condition:expr, $message:literal) => {
        {
            static ASSERTION: $crate::Assertion = $crate::Assertion {
                kind: $kind,
                display_kind: $display,
                must_hit: $must_hit,
                message: $message,
                location: (module_path!(), file!(), line!(), column!()),
                is_reported: [const { ::std::sync::atomic::AtomicBool::new(false) }; 2],
            };
            // It is declared before `main`, so that it is known even if it is never reached.
            #[cfg(any(target_os = "wasi", target_os = "linux"))]
            #[used]
            #[link_section = ".init_array"]
            static DECLARE: extern "C" fn() = {
                extern "C" fn declare() {
                    ASSERTION.report(false, false);
                }
                declare
            };
            &ASSERTION
        }
        .check($condition)
    };
}

#[doc(hidden)]
pub struct Assertion {
    pub kind: &'static str,
    pub display_kind: &'static str,
    pub must_hit: bool,
    pub message: &'static str,
    /// The module, the file, the line and the column.
    pub location: (&'static str, &'static str, u32, u32),
    /// Whether it has been reported with a false condition, and with a true one.
    pub is_reported: [AtomicBool; 2],
}

impl Assertion {
    pub fn check(&self, condition: bool) {
        let is_reported = &self.is_reported[usize::from(condition)];
        if !is_reported.load(Relaxed) {
            self.report(true, condition);
            is_reported.store(true, Relaxed);
        }
    }

    pub fn report(&self, hit: bool, condition: bool) {
        let Some(path) = output_path() else { return };
        let Self { kind, display_kind, must_hit, .. } = self;
        let (module, file, line, column) = self.location;
        let (message, file) = (escape(self.message), escape(file));
        let text = format!(
            "{{\"antithesis_assert\":{{\"hit\":{hit},\"must_hit\":{must_hit},\
             \"assert_type\":\"{kind}\",\"display_type\":\"{display_kind}\",\
             \"message\":\"{message}\",\"condition\":{condition},\"id\":\"{message}\",\
             \"location\":{{\"class\":\"\",\"function\":\"{module}\",\"file\":\"{file}\",\
             \"begin_line\":{line},\"begin_column\":{column}}},\"details\":{{}}}}}}\n"
        );
        // One write for each line keeps the lines of threads and processes apart.
        let output = std::fs::OpenOptions::new().append(true).create(true).open(path);
        let _ = output.and_then(|mut output| output.write_all(text.as_bytes()));
    }
}

fn output_path() -> Option<PathBuf> {
    let in_directory = |directory| PathBuf::from(directory).join("sdk.jsonl");
    let local = std::env::var_os("ANTITHESIS_SDK_LOCAL_OUTPUT").map(PathBuf::from);
    local.or_else(|| std::env::var_os("ANTITHESIS_OUTPUT_DIR").map(in_directory))
}

fn escape(text: &str) -> String {
    let escape_one = |character| match character {
        '"' | '\\' | '\0'..='\x1f' => format!("\\u{:04x}", u32::from(character)),
        _ => String::from(character),
    };
    text.chars().map(escape_one).collect()
}
