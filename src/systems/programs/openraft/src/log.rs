//! The Raft log and the vote: kept in memory, and in a journal with one change on each line.

use crate::{disk, Fallible, Stored, Types};
use openraft::storage::{LogFlushed, RaftLogStorage};
use openraft::{Entry, LogId, LogState, RaftLogReader, Vote};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::ops::RangeBounds;
use std::sync::Arc;
use tokio::sync::{watch, Mutex};

const FILE: &str = "log";

#[derive(Serialize, Deserialize)]
enum Change {
    Vote(Option<Vote<u64>>),
    Commit(Option<LogId<u64>>),
    Append(Vec<Entry<Types>>),
    Truncate(u64),
    Purge(LogId<u64>),
}

impl Change {
    fn to_line(&self) -> Vec<u8> {
        let json = serde_json::to_string(self).expect("a change is plain data");
        format!("{} {json}\n", disk::checksum(&json)).into_bytes()
    }
}

#[derive(Default)]
struct Content {
    vote: Option<Vote<u64>>,
    committed: Option<LogId<u64>>,
    purged: Option<LogId<u64>>,
    entries: BTreeMap<u64, Entry<Types>>,
}

impl Content {
    fn apply(&mut self, change: Change) {
        match change {
            Change::Vote(vote) => self.vote = vote,
            Change::Commit(id) => self.committed = id,
            Change::Append(entries) => {
                for entry in entries {
                    self.entries.insert(entry.log_id.index, entry);
                }
            }
            Change::Truncate(first) => self.entries.retain(|&index, _| index < first),
            Change::Purge(last) => {
                self.entries.retain(|&index, _| index > last.index);
                self.purged = Some(last);
            }
        }
    }

    /// Replaces the journal with the fewest changes that give this content.
    async fn rewrite(&self) {
        let mut changes = vec![Change::Vote(self.vote), Change::Commit(self.committed)];
        changes.extend(self.purged.map(Change::Purge));
        changes.push(Change::Append(self.entries.values().cloned().collect()));
        disk::replace(FILE, changes.iter().flat_map(Change::to_line).collect()).await;
    }
}

#[derive(Clone)]
pub struct Log {
    content: Arc<Mutex<Content>>,
    snapshots: Option<watch::Receiver<Option<LogId<u64>>>>,
}

impl Log {
    /// With `snapshots`, entries are purged only once a snapshot on disk covers them.
    pub async fn open(snapshots: Option<watch::Receiver<Option<LogId<u64>>>>) -> Fallible<Self> {
        let mut content = Content::default();
        let bytes = disk::read(FILE).await.unwrap_or_default();
        let mut is_torn = false;
        for line in String::from_utf8_lossy(&bytes).lines() {
            match line.split_once(' ') {
                Some((sum, json)) if sum.parse() == Ok(disk::checksum(json)) => {
                    if is_torn {
                        return Err("the journal is damaged before its end".into());
                    }
                    content.apply(serde_json::from_str(json)?);
                }
                // A crash tore the last change, which was therefore never acknowledged.
                _ => is_torn = true,
            }
        }
        // Drop the torn end, and make durable what the previous process had not synced yet.
        content.rewrite().await;
        let content = Arc::new(Mutex::new(content));
        Ok(Self { content, snapshots })
    }

    async fn save(&mut self, change: Change) -> Stored<()> {
        disk::append(FILE, change.to_line()).await;
        self.content.lock().await.apply(change);
        Ok(())
    }
}

impl RaftLogReader<Types> for Log {
    async fn try_get_log_entries<R>(&mut self, range: R) -> Stored<Vec<Entry<Types>>>
    where
        R: RangeBounds<u64> + Send,
    {
        let content = self.content.lock().await;
        let found = content.entries.range(range);
        Ok(found.map(|(_, entry)| entry.clone()).collect())
    }
}

impl RaftLogStorage<Types> for Log {
    type LogReader = Self;

    async fn get_log_state(&mut self) -> Stored<LogState<Types>> {
        let content = self.content.lock().await;
        let last = content.entries.values().next_back();
        Ok(LogState {
            last_purged_log_id: content.purged,
            last_log_id: last.map(|entry| entry.log_id).or(content.purged),
        })
    }

    async fn get_log_reader(&mut self) -> Self {
        self.clone()
    }

    async fn save_vote(&mut self, vote: &Vote<u64>) -> Stored<()> {
        self.save(Change::Vote(Some(*vote))).await
    }

    async fn read_vote(&mut self) -> Stored<Option<Vote<u64>>> {
        Ok(self.content.lock().await.vote)
    }

    /// A leader that restarts still leads. Without this, it could serve reads from an older state.
    async fn save_committed(&mut self, id: Option<LogId<u64>>) -> Stored<()> {
        self.save(Change::Commit(id)).await
    }

    async fn read_committed(&mut self) -> Stored<Option<LogId<u64>>> {
        Ok(self.content.lock().await.committed)
    }

    async fn append<I>(&mut self, entries: I, flushed: LogFlushed<Types>) -> Stored<()>
    where
        I: IntoIterator<Item = Entry<Types>> + Send,
    {
        self.save(Change::Append(Vec::from_iter(entries))).await?;
        flushed.log_io_completed(Ok(()));
        Ok(())
    }

    async fn truncate(&mut self, first: LogId<u64>) -> Stored<()> {
        self.save(Change::Truncate(first.index)).await
    }

    async fn purge(&mut self, last: LogId<u64>) -> Stored<()> {
        // openraft 0.9 purges while it is still installing the snapshot that replaces the entries.
        // A crash in between would leave neither.
        if let Some(snapshots) = &mut self.snapshots {
            let covered = snapshots.wait_for(|saved| *saved >= Some(last));
            covered.await.expect("the state machine outlives the log");
        }
        let mut content = self.content.lock().await;
        content.apply(Change::Purge(last));
        content.rewrite().await;
        Ok(())
    }
}
