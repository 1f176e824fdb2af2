//! Writes from two threads, cuts the store's power, and reads the value back.
use std::io::{Write, read_to_string};
use std::{fs, net::TcpStream, thread, time::Duration};

fn request(line: &str) {
    fs::write("/dev/antithesis/backtab", format!("{line}\n")).expect("this needs backtab sim");
}

fn ask(line: &str) -> Option<String> {
    let mut store = TcpStream::connect("store:7000").ok()?;
    store.set_read_timeout(Some(Duration::from_secs(1))).ok()?;
    writeln!(store, "{line}").ok()?;
    Some(read_to_string(store).ok()?.strip_suffix('\n')?.to_owned())
}

fn put(client: u32, value: &str) {
    request(&format!("invoke {client} put color {value:?}"));
    let outcome = ask(value).map_or("unknown", |_| "ok");
    request(&format!("{outcome} {client}"));
}

fn main() {
    thread::scope(|scope| {
        scope.spawn(|| put(2, "blue"));
        put(1, "red");
    });

    request("power-off store");
    request("start store");

    request("invoke 1 get color");
    loop {
        match ask("") {
            Some(value) => return request(&format!("ok 1 {value}")),
            None => thread::sleep(Duration::from_secs(1)),
        }
    }
}
