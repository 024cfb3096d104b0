//! Tasks that wait in many ways. With an argument, it uses the runtime for one thread.
use std::future::{pending, Future};
use std::hint::black_box;
use std::pin::Pin;
use std::time::Duration;
use tokio::runtime::Builder;
use tokio::sync::{oneshot, Mutex};
use tokio::time::{sleep, timeout};

const HOUR: Duration = Duration::from_secs(3600);
static STORE: Store = Store(Mutex::const_new(0));

struct Store(Mutex<u64>);

impl Store {
    async fn save(&self) {
        *self.0.lock().await += 1; // line of save
    }
}

async fn work() {
    tokio::task::yield_now().await;
    STORE.save().await; // line of work
}

async fn receive() {
    let (_kept, nothing) = oneshot::channel::<()>();
    nothing.await.unwrap(); // line of receive
}

async fn call(boxed: Pin<Box<dyn Future<Output = ()> + Send>>) {
    timeout(HOUR, boxed).await.unwrap(); // line of call
}

async fn tick(period: impl Into<Duration>) {
    sleep(period.into()).await; // line of tick
}

async fn choose() { // line of choose
    tokio::select! { () = tick(HOUR) => {}, () = receive() => {} }
}

async fn gone(wait: Duration) {
    sleep(wait).await;
}

async fn serve() {
    let _held = STORE.0.lock().await;
    for _ in 0..3 {
        tokio::spawn(work());
    }
    tokio::spawn(call(black_box(Box::pin(receive()))));
    tokio::spawn(choose());
    let ended = [Duration::ZERO, HOUR].repeat(20).into_iter();
    let ended: Vec<_> = ended.map(|wait| tokio::spawn(gone(wait))).collect();
    sleep(Duration::from_millis(5)).await;
    ended.into_iter().for_each(|task| task.abort());
    pending::<()>().await; // line of serve
}

fn main() {
    let mut builder = match std::env::args().len() {
        1 => Builder::new_multi_thread(),
        _ => Builder::new_current_thread(),
    };
    builder.enable_time().build().unwrap().block_on(serve());
}
