use std::{env, fs, path::Path, process::Command};

#[test]
fn has_the_files_of_its_package() {
    let package = env::var("CARGO_MANIFEST_DIR").unwrap();
    let copy = Path::new(env!("CARGO_TARGET_TMPDIR")).join("copy");
    fs::copy(Path::new(&package).join("settings.txt"), &copy).unwrap();
    assert_eq!(fs::read_to_string(copy).unwrap(), tool::settings());
}

#[test]
fn starts_the_program_of_its_package() {
    for program in [
        env!("CARGO_BIN_EXE_tool").into(),
        env::var(["CARGO_BIN_EXE", "tool"].join("_")).unwrap(),
    ] {
        let output = Command::new(program).output().unwrap();
        assert_eq!(output.stdout, b"port = 80\n");
    }
}
