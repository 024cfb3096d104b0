//! The state machine: the store in memory, and its latest snapshot on disk.

use crate::store::Store;
use crate::{disk, Fallible, Stored, Types};
use openraft::storage::RaftStateMachine;
use openraft::{
    BasicNode, Entry, EntryPayload, LogId, RaftSnapshotBuilder, Snapshot, SnapshotMeta,
    StorageIOError, StoredMembership,
};
use serde::{Deserialize, Serialize};
use std::io::Cursor;
use std::sync::Arc;
use tokio::sync::{watch, Mutex};

const FILE: &str = "snapshot";

type Members = StoredMembership<u64, BasicNode>;

/// A snapshot is this state as JSON.
#[derive(Default, Serialize, Deserialize)]
pub struct State {
    pub applied: Option<LogId<u64>>,
    members: Members,
    pub store: Store,
}

impl State {
    fn to_snapshot(&self) -> Snapshot<Types> {
        let bytes = serde_json::to_vec(self).expect("the state is plain data");
        Snapshot {
            meta: SnapshotMeta {
                last_log_id: self.applied,
                last_membership: self.members.clone(),
                // Snapshots at the same entry have the same bytes, so they can share an id.
                snapshot_id: self.applied.unwrap_or_default().to_string(),
            },
            snapshot: Box::new(Cursor::new(bytes)),
        }
    }
}

#[derive(Clone, Default)]
pub struct Machine {
    pub state: Arc<Mutex<State>>,
    snapshot: Arc<Mutex<Option<Snapshot<Types>>>>,
    saved: watch::Sender<Option<LogId<u64>>>,
}

impl Machine {
    pub async fn open() -> Fallible<Self> {
        let machine = Self::default();
        if let Some(bytes) = disk::read(FILE).await {
            machine.restore(serde_json::from_slice(&bytes)?).await;
        }
        Ok(machine)
    }

    /// Follows the last entry that the snapshot on disk covers.
    pub fn watch_snapshots(&self) -> watch::Receiver<Option<LogId<u64>>> {
        self.saved.subscribe()
    }

    async fn restore(&self, state: State) {
        self.save(state.to_snapshot()).await;
        *self.state.lock().await = state;
    }

    async fn save(&self, snapshot: Snapshot<Types>) {
        let mut current = self.snapshot.lock().await;
        // A newer snapshot may have been installed while this one was built.
        if snapshot.meta.last_log_id > *self.saved.borrow() {
            disk::replace(FILE, snapshot.snapshot.get_ref().clone()).await;
            self.saved.send_replace(snapshot.meta.last_log_id);
            *current = Some(snapshot);
        }
    }
}

impl RaftSnapshotBuilder<Types> for Machine {
    async fn build_snapshot(&mut self) -> Stored<Snapshot<Types>> {
        let snapshot = self.state.lock().await.to_snapshot();
        self.save(snapshot.clone()).await;
        Ok(snapshot)
    }
}

impl RaftStateMachine<Types> for Machine {
    type SnapshotBuilder = Self;

    async fn applied_state(&mut self) -> Stored<(Option<LogId<u64>>, Members)> {
        let state = self.state.lock().await;
        Ok((state.applied, state.members.clone()))
    }

    async fn apply<I>(&mut self, entries: I) -> Stored<Vec<bool>>
    where
        I: IntoIterator<Item = Entry<Types>> + Send,
    {
        let mut state = self.state.lock().await;
        let results = entries.into_iter().map(|entry| {
            state.applied = Some(entry.log_id);
            match entry.payload {
                EntryPayload::Blank => true,
                EntryPayload::Normal(update) => state.store.update(update),
                EntryPayload::Membership(members) => {
                    state.members = Members::new(state.applied, members);
                    true
                }
            }
        });
        Ok(results.collect())
    }

    async fn get_snapshot_builder(&mut self) -> Self {
        self.clone()
    }

    async fn begin_receiving_snapshot(&mut self) -> Stored<Box<Cursor<Vec<u8>>>> {
        Ok(Box::default())
    }

    async fn install_snapshot(
        &mut self,
        meta: &SnapshotMeta<u64, BasicNode>,
        data: Box<Cursor<Vec<u8>>>,
    ) -> Stored<()> {
        let state = serde_json::from_slice(data.get_ref())
            .map_err(|error| StorageIOError::read_snapshot(Some(meta.signature()), &error))?;
        self.restore(state).await;
        eprintln!("installed the snapshot {}", meta.snapshot_id);
        Ok(())
    }

    async fn get_current_snapshot(&mut self) -> Stored<Option<Snapshot<Types>>> {
        Ok(self.snapshot.lock().await.clone())
    }
}
