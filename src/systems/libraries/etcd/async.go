//go:build async

package main

import (
	"math/rand"

	raft "assay/etcd-raft/values"
	raftpb "assay/etcd-raft/values"
	"assay/node"
)

// dispatch handles a Ready under AsyncStorageWrites, where the work for the disk and the state machine comes as messages.
func (r *replica) dispatch(messages []raftpb.Message) {
	for _, m := range messages {
		m := m
		switch m.To {
		case raft.LocalAppendThread:
			r.appender.do(func() { r.append(m) })
		case raft.LocalApplyThread:
			apply := r.toApply(raftpb.Snapshot{}, m.Entries)
			r.applier.do(func() {
				apply()
				r.deliver(m.Responses)
			})
		default:
			r.send(m)
		}
	}
}

func (r *replica) append(m raftpb.Message) {
	// In WebAssembly a sync stops all goroutines, so only a sleep lets the library run ahead of its disk. A backlog is
	// written without one, as a real log would write it in one batch.
	if len(r.appender.jobs) == 1 {
		r.sleep(node.Duration(rand.Float64() * options.HeartbeatMs / 10))
	}
	if options.SlowThread == "append" {
		r.sleep(node.ApplyDelay())
	}
	var snapshot raftpb.Snapshot
	if m.Snapshot != nil {
		snapshot = *m.Snapshot
	}
	r.storage.save(snapshot, m.Entries, raftpb.HardState{Term: m.Term, Vote: m.Vote, Commit: m.Commit}, len(m.Responses) > 0)
	if !raft.IsEmptySnap(snapshot) {
		r.applier.do(r.toApply(snapshot, nil))
		r.applier.finish()
	}
	r.deliver(m.Responses)
}

func (r *replica) deliver(responses []raftpb.Message) {
	for _, m := range responses {
		if m.To == r.id {
			// An error means that the library has dropped the message.
			_ = r.raft.Step(m)
		} else {
			r.send(m)
		}
	}
	r.snapshotIfDue()
	r.work.Signal()
}
