/// ```
/// assert_eq!(tool::settings(), "port = 80\n");
/// ```
pub fn settings() -> String {
    std::fs::read_to_string("settings.txt").unwrap()
}

/// Clippy objects to this `return`, if it sees the target.
#[cfg(target_vendor = "backtab")]
pub fn architecture() -> &'static str {
    return std::env::consts::ARCH;
}
