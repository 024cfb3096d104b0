package main

import (
	raft "assay/etcd-raft/values"
	raftpb "assay/etcd-raft/values"
	"assay/node"
)

// peers is what the transport knows of the other nodes.
type peers struct {
	// all is in the order of the places.
	all []peer
	// forwarded has the ids of the proposals that other nodes have sent.
	forwarded map[uint64]bool
}

type peer struct {
	heardTick int
	// snapshotTo is the server's id while the library waits for the outcome of the snapshot that left at snapshotTick.
	snapshotTo   uint64
	snapshotTick int
}

func newPeers(names []string) peers { return peers{make([]peer, len(names)), map[uint64]bool{}} }

// send passes a message on as the library encodes it. The other fields repeat it for Assay's check.
func (r *replica) send(m raftpb.Message) {
	data, err := m.Marshal()
	node.Must(err)
	send := func(kind string, fields ...any) { node.Send(r.nameOf(m.To), kind, append(fields, "data", data)...) }
	switch m.Type {
	case raftpb.MsgVote, raftpb.MsgPreVote:
		send("request_vote", "term", m.Term, "pre_vote", m.Type == raftpb.MsgPreVote, "last_log_index", m.Index, "last_log_term", m.LogTerm)
	case raftpb.MsgVoteResp, raftpb.MsgPreVoteResp:
		send("request_vote_res", "term", m.Term, "pre_vote", m.Type == raftpb.MsgPreVoteResp, "vote_granted", !m.Reject)
	case raftpb.MsgApp, raftpb.MsgHeartbeat:
		entries := make([]node.Entry, len(m.Entries))
		for i, entry := range m.Entries {
			entries[i] = node.Entry{Term: entry.Term, Kind: uint64(entry.Type)}
			if entry.Type == raftpb.EntryNormal {
				entries[i].Command = entry.Data
			}
		}
		send("append_entries", "term", m.Term, "prev_log_index", m.Index, "prev_log_term", m.LogTerm, "entries", entries, "leader_commit", m.Commit,
			"durable_term", r.storage.state.Term, "durable_index", r.storage.lastIndex())
	case raftpb.MsgAppResp:
		send("append_entries_res", "term", m.Term, "success", !m.Reject, "match_index", m.Index)
	case raftpb.MsgSnap:
		peer := &r.peers.all[m.To%places-1]
		peer.snapshotTo, peer.snapshotTick = m.To, r.ticks
		send("install_snapshot", "term", m.Term)
	case raftpb.MsgProp:
		send("propose", "msg_id", node.NextID())
	default:
		send(m.Type.String())
	}
}

func (r *replica) Receive(from string, message node.Message) {
	r.Lock()
	defer r.Unlock()
	defer r.work.Signal()
	peer := &r.peers.all[r.placeOf(from)-1]
	peer.heardTick = r.ticks
	if message.Type() == "snapshot_arrived" {
		r.reportSnapshot(peer, raft.SnapshotFinish)
		return
	}
	var m raftpb.Message
	node.Must(m.Unmarshal(message.Bytes("data")))
	// A message may be for the server that this one has replaced. A duplicate of a proposal would be executed twice.
	if m.To != r.id || r.forwarded[message.Number("msg_id")] {
		return
	}
	switch {
	case m.Type == raftpb.MsgProp:
		r.forwarded[message.Number("msg_id")] = true
	case m.Type == raftpb.MsgReadIndex && r.leadsWithoutVote():
		return
	case m.Type == raftpb.MsgSnap && r.unappliedChanges > 0:
		// The library would take the snapshot's members at once, and ApplyConfChange would then apply an older change to them.
		return
	case m.Type == raftpb.MsgSnap:
		node.Send(from, "snapshot_arrived")
	}
	// An error means that the library has dropped the message.
	_ = r.raft.Step(m)
	r.requireRecentVoters()
}

func (r *replica) reportSnapshot(peer *peer, status raft.SnapshotStatus) {
	if peer.snapshotTo != raft.None {
		r.raft.ReportSnapshot(peer.snapshotTo, status)
		peer.snapshotTo = raft.None
	}
}

// watchPeers tells the library of snapshots that did not arrive, and of servers that have been silent.
func (r *replica) watchPeers() {
	patience := max(3, electionTicks()/2)
	for i := range r.peers.all {
		peer, id := &r.peers.all[i], r.memberAt(uint64(i+1))
		if r.ticks-peer.snapshotTick > patience {
			r.reportSnapshot(peer, raft.SnapshotFailure)
		}
		if !options.DetectFailures || id == raft.None || id == r.id || r.ticks-peer.heardTick != patience {
			continue
		}
		if r.leads() {
			r.raft.ReportUnreachable(id)
		} else if library, can := any(r.raft).(interface{ ForgetLeader() error }); can && r.raft.BasicStatus().Lead == id {
			node.Must(library.ForgetLeader())
		}
	}
}
