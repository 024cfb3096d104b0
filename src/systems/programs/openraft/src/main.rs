//! A replicated key-value store over openraft.
//!
//! The arguments are the flags of openraft's `Config`. The README next to this crate describes the
//! environment variables and the clients' protocol.

mod api;
mod disk;
mod log;
mod machine;
mod network;
mod store;

use openraft::error::{InitializeError, RaftError};
use openraft::{BasicNode, Config, Raft};
use std::collections::BTreeMap;
use std::env;
use std::io::Cursor;
use tokio::signal::unix::{signal, SignalKind};

const CLIENT_PORT: &str = "8080";

openraft::declare_raft_types!(
    pub Types:
        D = store::Update,
        R = bool,
        NodeId = u64,
        Node = BasicNode,
        Entry = openraft::Entry<Types>,
        SnapshotData = Cursor<Vec<u8>>,
        AsyncRuntime = openraft::TokioRuntime
);

type Fallible<T> = Result<T, Box<dyn std::error::Error + Send + Sync>>;
type Stored<T> = Result<T, openraft::StorageError<u64>>;

/// Parses `ID@HOST:PORT`.
fn parse_member(text: &str) -> Fallible<(u64, BasicNode)> {
    let (id, address) = text.split_once('@').ok_or("a member is ID@HOST:PORT")?;
    Ok((id.parse()?, BasicNode::new(address)))
}

#[tokio::main]
async fn main() -> Fallible<()> {
    let level = env::var("LOG_LEVEL").map_or(Ok(tracing::Level::WARN), |name| name.parse())?;
    tracing_subscriber::fmt().with_max_level(level).init();
    let args: Vec<String> = env::args().collect();
    let config = Config::build(&args.iter().map(String::as_str).collect::<Vec<_>>())?;
    let (id, node) = parse_member(&env::var("MEMBER").map_err(|_| "MEMBER is not set")?)?;
    let (_, peer_port) = node.addr.rsplit_once(':').ok_or("MEMBER has no port")?;
    let founders: BTreeMap<u64, BasicNode> = env::var("FOUNDERS")
        .unwrap_or_default()
        .split_terminator(',')
        .map(parse_member)
        .collect::<Fallible<_>>()?;

    env::set_current_dir(env::var("DATA").map_err(|_| "DATA is not set")?)?;
    let machine = machine::Machine::open().await?;
    let purge_waits = env::var("PURGE").as_deref() != Ok("at-once");
    let log = log::Log::open(purge_waits.then(|| machine.watch_snapshots())).await?;
    let network = network::Network::default();
    let raft = Raft::new(id, config.into(), network, log, machine.clone()).await?;
    if !founders.is_empty() {
        match raft.initialize(founders).await {
            // A node that restarts is initialized already.
            Ok(()) | Err(RaftError::APIError(InitializeError::NotAllowed(_))) => {}
            Err(error) => return Err(error.into()),
        }
    }

    let mut metrics = raft.metrics();
    let api = api::Api::new(raft.clone(), machine);
    let mut sigterm = signal(SignalKind::terminate())?;
    let for_peers = raft.clone();
    let answer_peer = move |line| network::answer_peer(for_peers.clone(), line);
    let answer_client = move |line| api.clone().answer(line);
    tokio::select! {
        result = network::serve_lines(peer_port, answer_peer) => result,
        result = network::serve_lines(CLIENT_PORT, answer_client) => result,
        _ = sigterm.recv() => {
            raft.shutdown().await?;
            // Returning would drop the runtime under the tasks that still answer requests.
            std::process::exit(0)
        }
        () = async { while metrics.changed().await.is_ok() {} } => {
            metrics.borrow().running_state.clone()?;
            Err("openraft has stopped".into())
        }
    }
}
