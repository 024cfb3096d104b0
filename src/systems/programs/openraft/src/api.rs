//! Answers the requests of clients and operators.

use crate::machine::Machine;
use crate::store::Update;
use crate::{parse_member, Fallible, Types};
use openraft::ChangeMembers::{self, AddVoterIds, RemoveNodes, RemoveVoters};
use openraft::{BasicNode, Membership, Raft, ServerState};
use serde_json::{json, Value};

#[derive(Clone)]
pub struct Api {
    raft: Raft<Types>,
    machine: Machine,
}

impl Api {
    pub fn new(raft: Raft<Types>, machine: Machine) -> Self {
        Self { raft, machine }
    }

    pub async fn answer(self, line: String) -> Fallible<String> {
        let is_leader = self.raft.metrics().borrow().state == ServerState::Leader;
        match line.split(' ').collect::<Vec<_>>()[..] {
            ["status"] => Ok(format!("ok {}", self.status().await)),
            ["snapshot"] => {
                self.raft.trigger().snapshot().await?;
                Ok("ok".into())
            }
            ["purge"] => {
                let snapshot = self.raft.metrics().borrow().snapshot;
                let index = snapshot.ok_or("there is no snapshot")?.index;
                self.raft.trigger().purge_log(index).await?;
                Ok("ok".into())
            }
            _ if !is_leader => Ok("elsewhere".into()),
            ["read", key] => {
                self.raft.ensure_linearizable().await?;
                let state = self.machine.state.lock().await;
                Ok(format!("ok {}", state.store.read(key)))
            }
            ["write", key, new] => self.update(Update::Write(key.into(), new.parse()?)).await,
            ["append", key, new] => self.update(Update::Append(key.into(), new.parse()?)).await,
            ["cas", key, old, new] => {
                let update = Update::Cas(key.into(), old.parse()?, new.parse()?);
                self.update(update).await
            }
            [role @ ("voter" | "learner"), member] => {
                let (id, node) = parse_member(member)?;
                self.raft.add_learner(id, node, false).await?;
                match role {
                    "voter" => self.change(AddVoterIds([id].into()), true).await?,
                    _ => self.change(RemoveVoters([id].into()), true).await?,
                };
                Ok("ok".into())
            }
            ["remove", id] => {
                let id = id.parse()?;
                let members = self.change(RemoveVoters([id].into()), false).await?;
                if members.learner_ids().any(|learner| learner == id) {
                    self.change(RemoveNodes([id].into()), false).await?;
                }
                Ok("ok".into())
            }
            _ => Err(format!("unknown request: {line}").into()),
        }
    }

    /// Even `ForwardToLeader` leaves the outcome unknown: a deposed leader returns it for entries
    /// that it has truncated, and another node may still commit those.
    async fn update(&self, update: Update) -> Fallible<String> {
        let is_done = self.raft.client_write(update).await?.data;
        Ok(if is_done { "ok" } else { "mismatch" }.into())
    }

    /// Commits a change of the members. With `retain`, a former voter stays as a learner.
    async fn change(
        &self,
        change: ChangeMembers<u64, BasicNode>,
        retain: bool,
    ) -> Fallible<Membership<u64, BasicNode>> {
        match self
            .raft
            .change_membership(change, retain)
            .await?
            .membership
        {
            Some(members) if members.get_joint_config().len() == 1 => Ok(members),
            _ => Err("another change came in between".into()),
        }
    }

    async fn status(&self) -> Value {
        let state = self.machine.state.lock().await;
        let metrics = self.raft.metrics().borrow().clone();
        let members = metrics.membership_config.membership();
        json!({
            "id": metrics.id,
            "role": match metrics.state {
                ServerState::Leader => "leader",
                ServerState::Candidate => "candidate",
                _ => "follower",
            },
            "leader": metrics.current_leader,
            "term": metrics.vote.leader_id.term,
            "votedFor": metrics.vote.leader_id.node_id,
            "commitIndex": metrics.last_applied.map(|id| id.index),
            "lastIndex": metrics.last_log_index,
            "appliedIndex": state.applied.map(|id| id.index),
            "digest": state.store.digest(),
            "membersIndex": metrics.membership_config.log_id().map(|id| id.index),
            "voters": members.get_joint_config(),
            "learners": members.learner_ids().collect::<Vec<_>>(),
        })
    }
}
