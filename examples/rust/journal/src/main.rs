//! A server that appends lines to a synced log, with a thread for each connection.
//!
//!     journal                      serves port 7000, and keeps journal.log
//!     journal HOST:PORT [LINE…]    appends the lines, and prints the whole log

use std::fs::{self, File};
use std::io::{self, BufRead, BufReader, Write};
use std::net::{Shutdown, TcpListener, TcpStream};
use std::sync::{Arc, Mutex};
use std::{env, thread};

const LOG: &str = "journal.log";

fn open_log() -> io::Result<File> {
    let log = File::options().create(true).append(true).open(LOG)?;
    // A crash may have left half a line, which no client was told of.
    let last_newline = fs::read(LOG)?.iter().rposition(|&byte| byte == b'\n');
    log.set_len(last_newline.map_or(0, |at| at as u64 + 1))?;
    log.sync_all()?;
    File::open(".")?.sync_all()?;
    Ok(log)
}

/// Stores the client's lines, and answers with the log once they are durable.
fn answer(mut client: &TcpStream, log: &Mutex<File>) -> io::Result<()> {
    for line in BufReader::new(client).lines() {
        let line = line? + "\n";
        let mut log = log.lock().unwrap();
        // A panic poisons the lock, so nothing is acknowledged after a failed write.
        log.write_all(line.as_bytes()).expect("cannot write the log");
        log.sync_data().expect("cannot sync the log");
    }
    let lines = {
        let _no_writer = log.lock().unwrap();
        fs::read(LOG)?
    };
    client.write_all(&lines)
}

fn serve() -> io::Result<()> {
    let log = Arc::new(Mutex::new(open_log()?));
    let listener = TcpListener::bind("0.0.0.0:7000")?;
    println!("listening on port 7000");
    loop {
        let (client, address) = listener.accept()?;
        let log = Arc::clone(&log);
        thread::spawn(move || {
            if let Err(error) = answer(&client, &log) {
                eprintln!("{address}: {error}");
            }
        });
    }
}

fn main() -> io::Result<()> {
    let mut args = env::args().skip(1);
    let Some(address) = args.next() else {
        return serve();
    };
    let mut server = TcpStream::connect(address)?;
    for line in args {
        writeln!(server, "{line}")?;
    }
    server.shutdown(Shutdown::Write)?;
    io::copy(&mut server, &mut io::stdout()).map(drop)
}
