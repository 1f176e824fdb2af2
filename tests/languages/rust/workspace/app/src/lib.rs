/// ```
/// assert!(app::was_built_natively());
/// ```
pub fn was_built_natively() -> bool {
    ![macros::host!(), env!("SCRIPT_HOST")].contains(&"wasm64")
}
