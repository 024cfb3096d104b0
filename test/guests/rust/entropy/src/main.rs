//! Prints random bytes, which it gets as rustls does by default.

fn main() {
    let mut bytes = [0; 16];
    aws_lc_rs::rand::fill(&mut bytes).unwrap();
    eprintln!("{:032x}", u128::from_be_bytes(bytes));
}
