//! Calls `async fn`s of many shapes, some of which are polled several times. It runs six rounds.
use std::future::Future;
use std::hint::black_box;
use std::pin::{pin, Pin};
use std::sync::{Arc, Mutex};
use std::task::{Context, Poll, Wake};

static LOG: Mutex<Vec<u64>> = Mutex::new(Vec::new());

#[derive(Clone, Debug)]
struct Store(String);

/// Is pending this many times.
struct Delay(u64);

impl Future for Delay {
    type Output = ();

    fn poll(mut self: Pin<&mut Self>, _: &mut Context) -> Poll<()> {
        if black_box(self.0) == 0 {
            return Poll::Ready(());
        }
        self.0 -= 1;
        Poll::Pending
    }
}

async fn load(round: u64) -> usize {
    Delay(round % 3).await;
    LOG.lock().unwrap().len()
}

async fn save(round: u64) {
    LOG.lock().unwrap().push(round);
    for _ in 0..round {
        Delay(1).await;
    }
}

async fn never_waits(round: u64) {
    println!("round {round}");
}

async fn never_called() {
    Delay(1).await;
    LOG.lock().unwrap().clear();
}

async fn generic<T: std::fmt::Debug>(value: T) {
    println!("{value:?}");
    Delay(2).await;
}

async fn boxed(round: u64) {
    println!("{}", load(round).await);
}

trait Engine {
    async fn apply(&self, round: u64);
}

impl Engine for Store {
    async fn apply(&self, round: u64) {
        match black_box(round) {
            0 => generic(self.clone()).await,
            1 => generic(round).await,
            2 | 3 => save(round).await,
            4 => println!("{}", self.0),
            5 => Delay(3).await,
            _ => never_called().await,
        }
    }
}

async fn serve(store: Store) {
    for round in 0..black_box(6) {
        black_box(load(round).await);
        never_waits(round).await;
        store.apply(round).await;
        if round % 2 == 0 {
            black_box::<Pin<Box<dyn Future<Output = ()>>>>(Box::pin(boxed(round))).await;
        }
    }
}

impl Wake for Delay {
    fn wake(self: Arc<Self>) {}
}

fn main() {
    let waker = Arc::new(Delay(0)).into();
    let mut task = pin!(serve(Store("store".into())));
    while task
        .as_mut()
        .poll(&mut Context::from_waker(&waker))
        .is_pending()
    {}
}
