package main

import (
	"fmt"
	"time"

	raft "assay/etcd-raft/values"
	raftpb "assay/etcd-raft/values"
	"assay/node"
)

// loop handles one Ready after another. While it waits, the library gets ticks and messages, as it does behind its Node.
func (r *replica) loop() {
	r.Lock()
	for {
		for !r.raft.HasReady() {
			r.work.Wait()
		}
		ready := r.raft.Ready()
		r.answerDroppedChanges(ready.Entries)
		if r.isAsync {
			r.dispatch(ready.Messages)
		} else {
			r.handle(ready)
		}
		r.confirmReads(ready.ReadStates)
		r.snapshotIfDue()
	}
}

// handle keeps the order that the library's documentation demands: store, send, apply, advance.
func (r *replica) handle(ready raft.Ready) {
	r.storage.save(ready.Snapshot, ready.Entries, ready.HardState, ready.MustSync)
	for _, message := range ready.Messages {
		r.send(message)
	}
	if hasSnapshot := !raft.IsEmptySnap(ready.Snapshot); hasSnapshot || len(ready.CommittedEntries) > 0 {
		apply := r.toApply(ready.Snapshot, ready.CommittedEntries)
		if options.Loop == "inline" {
			apply()
		} else {
			r.applier.do(apply)
			// As in etcd. After Advance, the library assumes that its members are up to date.
			if hasSnapshot || r.unappliedChanges > 0 {
				r.applier.finish()
			}
		}
	}
	r.raft.Advance(ready)
}

// toApply returns the state machine's job.
func (r *replica) toApply(snapshot raftpb.Snapshot, entries []raftpb.Entry) func() {
	for _, entry := range entries {
		if entry.Type != raftpb.EntryNormal {
			r.unappliedChanges++
		}
	}
	return func() {
		if !r.isAsync || options.SlowThread == "apply" {
			r.sleep(node.ApplyDelay())
		}
		r.restore(snapshot)
		for _, entry := range entries {
			r.apply(entry)
		}
		r.serveReads()
		r.snapshotIfDue()
		r.work.Signal()
	}
}

func (r *replica) sleep(duration time.Duration) {
	if duration > 0 {
		r.Unlock()
		defer r.Lock()
		time.Sleep(duration)
	}
}

func (r *replica) restore(snapshot raftpb.Snapshot) {
	if !raft.IsEmptySnap(snapshot) {
		node.Must(r.store.Restore(snapshot.Data))
		r.applied, r.members = snapshot.Metadata.Index, snapshot.Metadata.ConfState
		r.noteResults(r.reads...)
	}
}

func (r *replica) apply(entry raftpb.Entry) {
	if entry.Index != r.applied+1 {
		panic(fmt.Sprintf("entries are applied out of order: entry %d comes after entry %d", entry.Index, r.applied))
	}
	r.applied = entry.Index
	if entry.Type != raftpb.EntryNormal {
		r.applyChange(entry)
		r.unappliedChanges--
	} else if len(entry.Data) > 0 {
		command := node.Parse(entry.Data)
		r.answer(command.Number("msg_id"), r.store.Apply(command))
	}
	r.noteResults(r.reads...)
}

// snapshotIfDue waits until the library knows what is applied, because the log may be compacted only that far.
func (r *replica) snapshotIfDue() {
	if r.applied <= r.raft.BasicStatus().Applied && r.storage.isSnapshotDue(r.applied, r.members) {
		r.storage.snapshot(r.applied, r.members, r.store.Snapshot())
	}
}
