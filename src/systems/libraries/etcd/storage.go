package main

import (
	"assay/node"
	"go.etcd.io/etcd/raft"
	"go.etcd.io/etcd/raft/raftpb"
)

// storage is the library's MemoryStorage, with a journal of all that changes it.
type storage struct {
	*raft.MemoryStorage
	journal *node.Journal
}

// The kinds of parts of a record.
const (
	installedSnapshot = iota
	ownSnapshot
	logEntry
	hardState
)

// openStorage lets the founders begin with a snapshot that names them. A server that joins has none, and begins with nothing.
func openStorage(founders []uint64) *storage {
	s := &storage{MemoryStorage: raft.NewMemoryStorage()}
	if len(founders) > 0 {
		first := raftpb.SnapshotMetadata{Index: 1, Term: 1, ConfState: raftpb.ConfState{Voters: founders}}
		node.Must(s.ApplySnapshot(raftpb.Snapshot{Data: node.Store{}.Snapshot(), Metadata: first}))
		node.Must(s.SetHardState(raftpb.HardState{Term: 1, Commit: 1}))
	}
	s.journal = node.OpenJournal(s.apply)
	return s
}

func with(record node.Record, kind uint64, part interface{ Marshal() ([]byte, error) }) node.Record {
	data, err := part.Marshal()
	node.Must(err)
	return record.WithNumber(kind).WithBytes(data)
}

// save makes a Ready durable as a whole.
func (s *storage) save(ready raft.Ready) {
	var record node.Record
	if !raft.IsEmptySnap(ready.Snapshot) {
		record = with(record, installedSnapshot, &ready.Snapshot)
	}
	for i := range ready.Entries {
		record = with(record, logEntry, &ready.Entries[i])
	}
	if !raft.IsEmptyHardState(ready.HardState) {
		record = with(record, hardState, &ready.HardState)
	}
	s.write(record)
}

// snapshotIfDue also snapshots after a server is added, because a server rejects a snapshot that does not list it.
func (s *storage) snapshotIfDue(applied uint64, members *raftpb.ConfState, store node.Store) {
	last, err := s.Snapshot()
	node.Must(err)
	isChanged := applied > last.Metadata.Index && members.Equivalent(last.Metadata.ConfState) != nil
	if isChanged || applied >= last.Metadata.Index+options.SnapshotEntries {
		metadata := raftpb.SnapshotMetadata{Index: applied, ConfState: *members}
		s.write(with(nil, ownSnapshot, &raftpb.Snapshot{Data: store.Snapshot(), Metadata: metadata}))
	}
}

func (s *storage) write(record node.Record) {
	if len(record) > 0 {
		s.journal.Append(record)
		s.apply(record)
	}
}

func (s *storage) apply(data []byte) {
	for record := node.Record(data); len(record) > 0; {
		switch kind, part := record.Number(), record.Bytes(); kind {
		case installedSnapshot:
			var snapshot raftpb.Snapshot
			node.Must(snapshot.Unmarshal(part))
			node.Must(s.ApplySnapshot(snapshot))
		case ownSnapshot:
			var snapshot raftpb.Snapshot
			node.Must(snapshot.Unmarshal(part))
			index := snapshot.Metadata.Index
			_, err := s.CreateSnapshot(index, &snapshot.Metadata.ConfState, snapshot.Data)
			node.Must(err)
			if first, _ := s.FirstIndex(); index >= first+options.TrailingEntries {
				node.Must(s.Compact(index - options.TrailingEntries))
			}
		case logEntry:
			var entry raftpb.Entry
			node.Must(entry.Unmarshal(part))
			node.Must(s.Append([]raftpb.Entry{entry}))
		case hardState:
			var state raftpb.HardState
			node.Must(state.Unmarshal(part))
			node.Must(s.SetHardState(state))
		}
	}
}
