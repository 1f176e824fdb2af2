fn main() {
    match std::env::var("GREETING") {
        Ok(greeting) => println!("{greeting}, {}", tool::architecture()),
        Err(_) => print!("{}", tool::settings()),
    }
}
