// Ends by a panic.
#[inline(never)]
fn entry_at(log: &[usize], index: usize) -> usize {
    log[index] // line of at
}

fn main() {
    let count = std::env::args().count();
    println!("{}", entry_at(&vec![1; count], count + 1)); // line of main
}
