//! Requests and answers as lines over TCP. Between peers, a line is JSON.

use crate::{Fallible, Types};
use openraft::error::{
    Infallible, InstallSnapshotError, NetworkError, RPCError, RaftError, RemoteError, Unreachable,
};
use openraft::network::RPCOption;
use openraft::raft::{
    AppendEntriesRequest, AppendEntriesResponse, InstallSnapshotRequest, InstallSnapshotResponse,
    VoteRequest, VoteResponse,
};
use openraft::{BasicNode, Raft, RaftNetwork, RaftNetworkFactory};
use serde::{de::DeserializeOwned, Deserialize, Serialize};
use std::collections::BTreeMap;
use std::future::Future;
use std::io;
use std::sync::Arc;
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::Mutex;

struct Connection(BufReader<TcpStream>);

impl Connection {
    async fn send(&mut self, line: String) -> io::Result<()> {
        self.0.write_all((line + "\n").as_bytes()).await
    }

    /// Rejects a line that was cut off, which could look like another request.
    async fn receive(&mut self) -> io::Result<String> {
        let mut line = String::new();
        self.0.read_line(&mut line).await?;
        match line.pop() {
            Some('\n') => Ok(line),
            _ => Err(io::ErrorKind::UnexpectedEof.into()),
        }
    }

    async fn call<T: DeserializeOwned>(&mut self, call: Call) -> io::Result<T> {
        self.send(serde_json::to_string(&call)?).await?;
        Ok(serde_json::from_str(&self.receive().await?)?)
    }
}

/// Answers each line that arrives at the port. Returns only if it cannot accept connections.
pub async fn serve_lines<A, F>(port: &str, answer: A) -> Fallible<()>
where
    A: Fn(String) -> F + Clone + Send + 'static,
    F: Future<Output = Fallible<String>> + Send,
{
    let listener = TcpListener::bind(format!("0.0.0.0:{port}")).await?;
    loop {
        let mut connection = Connection(BufReader::new(listener.accept().await?.0));
        let answer = answer.clone();
        tokio::spawn(async move {
            while let Ok(line) = connection.receive().await {
                let result = answer(line).await;
                let text = result.unwrap_or_else(|error| format!("error {error}"));
                connection.send(text.replace('\n', " ")).await?;
            }
            io::Result::Ok(())
        });
    }
}

#[derive(Serialize, Deserialize)]
enum Call {
    Append(AppendEntriesRequest<Types>),
    Vote(VoteRequest<u64>),
    Snapshot(InstallSnapshotRequest<Types>),
}

pub async fn answer_peer(raft: Raft<Types>, line: String) -> Fallible<String> {
    Ok(match serde_json::from_str(&line)? {
        Call::Append(request) => serde_json::to_string(&raft.append_entries(request).await)?,
        Call::Vote(request) => serde_json::to_string(&raft.vote(request).await)?,
        Call::Snapshot(request) => serde_json::to_string(&raft.install_snapshot(request).await)?,
    })
}

/// Idle connections to one peer. They are shared, because openraft makes new clients for each read.
type Pool = Arc<Mutex<Vec<Connection>>>;

#[derive(Default)]
pub struct Network(BTreeMap<u64, Pool>);

impl RaftNetworkFactory<Types> for Network {
    type Network = Peer;

    async fn new_client(&mut self, id: u64, node: &BasicNode) -> Peer {
        let address = node.addr.clone();
        let pool = self.0.entry(id).or_default().clone();
        Peer { id, address, pool }
    }
}

pub struct Peer {
    id: u64,
    address: String,
    pool: Pool,
}

type Answer<T, E = Infallible> = Result<T, RPCError<u64, BasicNode, RaftError<u64, E>>>;

impl Peer {
    /// A call that fails or is cancelled drops its connection, so no other call gets its answer.
    async fn call<T, E>(&self, call: Call) -> Answer<T, E>
    where
        T: DeserializeOwned,
        E: std::error::Error + Serialize + DeserializeOwned,
    {
        let idle = self.pool.lock().await.pop();
        let mut connection = match idle {
            Some(connection) => connection,
            None => match TcpStream::connect(&self.address).await {
                Ok(stream) => Connection(BufReader::new(stream)),
                Err(error) => return Err(Unreachable::new(&error).into()),
            },
        };
        let answer: Result<T, RaftError<u64, E>> = match connection.call(call).await {
            Ok(answer) => answer,
            Err(error) => {
                // The peer has probably restarted, which broke the other connections too.
                self.pool.lock().await.clear();
                return Err(NetworkError::new(&error).into());
            }
        };
        self.pool.lock().await.push(connection);
        Ok(answer.map_err(|error| RemoteError::new(self.id, error))?)
    }
}

impl RaftNetwork<Types> for Peer {
    async fn append_entries(
        &mut self,
        request: AppendEntriesRequest<Types>,
        _: RPCOption,
    ) -> Answer<AppendEntriesResponse<u64>> {
        self.call(Call::Append(request)).await
    }

    async fn vote(&mut self, request: VoteRequest<u64>, _: RPCOption) -> Answer<VoteResponse<u64>> {
        self.call(Call::Vote(request)).await
    }

    async fn install_snapshot(
        &mut self,
        request: InstallSnapshotRequest<Types>,
        _: RPCOption,
    ) -> Answer<InstallSnapshotResponse<u64>, InstallSnapshotError> {
        self.call(Call::Snapshot(request)).await
    }
}
