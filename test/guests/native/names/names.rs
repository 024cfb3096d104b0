//! Methods of types and of traits, generic or not.
mod store {
    pub trait Engine {
        fn sync(&self);
    }
    pub struct Disk(pub usize);
    pub struct Memory(pub usize);
    pub struct Log<T>(pub T);

    impl Disk {
        #[inline(never)]
        pub fn put(&self) {
            println!("put {}", self.0);
        }
    }
    impl Engine for Disk {
        #[inline(never)]
        fn sync(&self) {
            println!("disk {}", self.0);
        }
    }
    impl Engine for Memory {
        #[inline(never)]
        fn sync(&self) {
            println!("memory {}", self.0);
        }
    }
    impl<T: Engine> Log<T> {
        #[inline(never)]
        pub fn append(&self) {
            self.0.sync();
            println!("appended");
        }
    }
}

impl store::Memory {
    #[inline(never)]
    fn clear(&self) {
        println!("clear {}", self.0);
    }
}

fn main() {
    let count = std::env::args().count();
    store::Disk(count).put();
    store::Memory(count).clear();
    store::Log(store::Disk(count)).append();
    store::Log(store::Memory(count)).append();
}
