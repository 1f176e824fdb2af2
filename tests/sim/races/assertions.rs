//! Does what assertions.c does.
use backtab_assert::{always, never_reached, reachable, sometimes};

fn main() {
    let failing = std::env::args().nth(1).unwrap_or_default();
    for call in 1..=3 {
        always!(failing != "always", "a \"quoted\" claim\\ holds\tin ünïcode");
        sometimes!(call == 2, "the second call happens");
        sometimes!(call > 5, "a sixth call happens");
        reachable!("the check runs");
        match failing.as_str() {
            "unreachable" => never_reached!("a forbidden branch is taken"),
            "never" => reachable!("a rare branch is taken"),
            _ => {}
        }
    }
}
