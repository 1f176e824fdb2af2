//! A module for an interpreter, which is not there when the module is linked.
extern "C" {
    fn interpreter_version() -> i32;
}

#[no_mangle]
extern "C" fn greet() {
    println!("a module in version {}", unsafe { interpreter_version() });
}
