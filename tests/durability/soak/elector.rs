//! Raft's leader election among `node-1` to `node-3`, as a library for stock `wasm32-wasip2`.
use std::cell::RefCell;
use std::net::UdpSocket;
use std::time::{Duration, Instant};

const NODES: [u32; 3] = [1, 2, 3];
const PORT: u16 = 7000;

const HEARTBEAT: u32 = 0;
const REQUEST_VOTE: u32 = 1;
const VOTE: u32 = 2;

struct Elector {
    id: u32,
    socket: UdpSocket,
    term: u32,
    leader: u32,
    voted_for: u32,
    /// When a heartbeat or a granted vote last restarted the election timeout.
    restarted: Instant,
}

impl Elector {
    fn new() -> Self {
        let id = std::env::var("ID").unwrap().parse().unwrap();
        let socket = UdpSocket::bind(("0.0.0.0", PORT)).unwrap();
        socket.set_nonblocking(true).unwrap();
        Self { id, socket, term: 0, leader: 0, voted_for: 0, restarted: Instant::now() }
    }

    /// Time passes before messages arrive, so that an old heartbeat hides no pause.
    fn tick(&mut self) {
        // The timeouts differ, so that votes do not split. A busy machine pauses for less.
        let timeout = Duration::from_secs(10 + 3 * u64::from(self.id));
        if self.leader == self.id {
            self.broadcast(HEARTBEAT);
        } else if self.restarted.elapsed() > timeout {
            self.enter(self.term + 1);
            self.voted_for = self.id;
            self.restarted = Instant::now();
            self.broadcast(REQUEST_VOTE);
        }
        let mut message = [[0; 4]; 3];
        while self.socket.recv_from(message.as_flattened_mut()).is_ok() {
            self.receive(message.map(u32::from_le_bytes));
        }
    }

    fn receive(&mut self, [kind, term, from]: [u32; 3]) {
        if term > self.term {
            self.enter(term);
        }
        match kind {
            _ if term < self.term => return,
            HEARTBEAT => self.leader = from,
            REQUEST_VOTE if self.voted_for == 0 => {
                self.voted_for = from;
                self.send(from, VOTE);
            }
            // With its own vote, a candidate has two of three.
            VOTE => self.leader = self.id,
            _ => return,
        }
        self.restarted = Instant::now();
    }

    fn enter(&mut self, term: u32) {
        (self.term, self.leader, self.voted_for) = (term, 0, 0);
    }

    fn broadcast(&self, kind: u32) {
        for peer in NODES.into_iter().filter(|&peer| peer != self.id) {
            self.send(peer, kind);
        }
    }

    fn send(&self, peer: u32, kind: u32) {
        let message = [kind, self.term, self.id].map(u32::to_le_bytes);
        // A peer may not have started yet.
        let _ = self.socket.send_to(message.as_flattened(), (format!("node-{peer}"), PORT));
    }
}

thread_local!(static ELECTOR: RefCell<Elector> = RefCell::new(Elector::new()));

#[no_mangle]
extern "C" fn tick() {
    ELECTOR.with_borrow_mut(Elector::tick);
}

#[no_mangle]
extern "C" fn term() -> u32 {
    ELECTOR.with_borrow(|elector| elector.term)
}

#[no_mangle]
extern "C" fn leader() -> u32 {
    ELECTOR.with_borrow(|elector| elector.leader)
}
