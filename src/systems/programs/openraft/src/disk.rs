//! Files that survive a power failure.

use std::fs::{self, File};
use std::io::{self, Write};

/// Runs blocking file calls. An error ends the process, because nobody knows what a file holds
/// after a failed write or sync.
async fn run<T: Send + 'static>(calls: impl FnOnce() -> io::Result<T> + Send + 'static) -> T {
    let task = tokio::task::spawn_blocking(|| {
        calls().unwrap_or_else(|error| {
            eprintln!("the disk failed: {error}");
            std::process::exit(1)
        })
    });
    match task.await {
        Ok(result) => result,
        // The runtime is shutting down.
        Err(_) => std::future::pending().await,
    }
}

/// Returns `None` if the file does not exist.
pub async fn read(name: &'static str) -> Option<Vec<u8>> {
    run(move || match fs::read(name) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        result => result.map(Some),
    })
    .await
}

/// Appends durably. A crash during the call may leave any part of the bytes.
pub async fn append(name: &'static str, bytes: Vec<u8>) {
    run(move || {
        let mut file = File::options().append(true).open(name)?;
        file.write_all(&bytes)?;
        file.sync_data()
    })
    .await
}

/// Replaces a file durably. A crash during the call leaves the old content or the new one.
pub async fn replace(name: &'static str, bytes: Vec<u8>) {
    run(move || {
        let draft = format!("{name}.new");
        let mut file = File::create(&draft)?;
        file.write_all(&bytes)?;
        file.sync_all()?;
        fs::rename(draft, name)?;
        File::open(".")?.sync_all()
    })
    .await
}

/// FNV-1a. Unlike the standard library's hash, it is the same in every build.
pub fn checksum(text: &str) -> u64 {
    text.bytes().fold(0xcbf2_9ce4_8422_2325, |hash, byte| {
        (hash ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3)
    })
}
