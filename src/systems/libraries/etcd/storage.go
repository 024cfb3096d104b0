package main

import (
	"slices"

	raft "assay/etcd-raft/values"
	raftpb "assay/etcd-raft/values"
	"assay/node"
)

// storage is the library's MemoryStorage, with a journal of all that changes it.
type storage struct {
	*raft.MemoryStorage
	journal *node.Journal
	// state is the last one that was saved. Its commit index also covers the snapshot and what syncCommit was given.
	state raftpb.HardState
	// newest describes the newest snapshot.
	newest raftpb.SnapshotMetadata
	// changes has the log's changes of members after that snapshot.
	changes []raftpb.Entry
	// isSnapshotWanted tells whether an operator has asked for a snapshot since the last one.
	isSnapshotWanted bool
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
		s.apply(with(nil, installedSnapshot, &raftpb.Snapshot{Data: node.Store{}.Snapshot(), Metadata: first}))
		s.state.Term = 1
	}
	s.journal = node.OpenJournal(s.apply)
	node.Must(s.SetHardState(s.state))
	return s
}

func with(record node.Record, kind uint64, part interface{ Marshal() ([]byte, error) }) node.Record {
	data, err := part.Marshal()
	node.Must(err)
	return record.WithNumber(kind).WithBytes(data)
}

// save stores its arguments as a whole.
func (s *storage) save(snapshot raftpb.Snapshot, entries []raftpb.Entry, state raftpb.HardState, mustSync bool) {
	var record node.Record
	if !raft.IsEmptySnap(snapshot) {
		record = with(record, installedSnapshot, &snapshot)
	}
	for i := range entries {
		record = with(record, logEntry, &entries[i])
	}
	// A later answer may rely on anything here, except for the commit index.
	isCommitOnly := len(record) == 0 && state.Term == s.state.Term && state.Vote == s.state.Vote
	if !raft.IsEmptyHardState(state) {
		record = with(record, hardState, &state)
	}
	s.write(record, mustSync || !isCommitOnly || options.SyncCommit)
}

// lastIndex is durable, because entries and snapshots enter the memory only after their sync.
func (s *storage) lastIndex() uint64 {
	index, err := s.LastIndex()
	node.Must(err)
	return index
}

// syncCommit makes it durable that a stored entry is committed.
func (s *storage) syncCommit(index uint64) {
	s.write(with(nil, hardState, &raftpb.HardState{Term: s.state.Term, Vote: s.state.Vote, Commit: index}), true)
}

// isSnapshotDue is also true after a server is added, because a server rejects a snapshot that does not list it.
func (s *storage) isSnapshotDue(applied uint64, members raftpb.ConfState) bool {
	if applied <= s.newest.Index {
		return false
	}
	listed := idsOf(s.newest.ConfState)
	isNew := func(id uint64) bool { return !slices.Contains(listed, id) }
	return s.isSnapshotWanted || applied >= s.newest.Index+options.SnapshotEntries || slices.ContainsFunc(idsOf(members), isNew)
}

func (s *storage) snapshot(applied uint64, members raftpb.ConfState, data []byte) {
	s.isSnapshotWanted = false
	metadata := raftpb.SnapshotMetadata{Index: applied, ConfState: members}
	s.write(with(nil, ownSnapshot, &raftpb.Snapshot{Data: data, Metadata: metadata}), true)
}

// write ends the process at an error: the library has no way to take back what it has handed out.
func (s *storage) write(record node.Record, sync bool) {
	if len(record) > 0 {
		node.Must(s.journal.Append(record, sync))
		s.apply(record)
	}
}

func (s *storage) apply(data []byte) {
	for record := node.Record(data); len(record) > 0; {
		switch kind, part := record.Number(), record.Bytes(); kind {
		case installedSnapshot, ownSnapshot:
			var snapshot raftpb.Snapshot
			node.Must(snapshot.Unmarshal(part))
			if kind == installedSnapshot {
				node.Must(s.ApplySnapshot(snapshot))
				s.changes = nil
			} else {
				s.compact(snapshot)
			}
			s.newest, s.state.Commit = snapshot.Metadata, max(s.state.Commit, snapshot.Metadata.Index)
		case logEntry:
			var entry raftpb.Entry
			node.Must(entry.Unmarshal(part))
			node.Must(s.Append([]raftpb.Entry{entry}))
			s.changes = slices.DeleteFunc(s.changes, func(change raftpb.Entry) bool { return change.Index >= entry.Index })
			if entry.Type != raftpb.EntryNormal {
				s.changes = append(s.changes, entry)
			}
		case hardState:
			var state raftpb.HardState
			node.Must(state.Unmarshal(part))
			state.Commit = max(state.Commit, s.state.Commit)
			s.state = state
		}
	}
}

func (s *storage) compact(snapshot raftpb.Snapshot) {
	index := snapshot.Metadata.Index
	_, err := s.CreateSnapshot(index, &snapshot.Metadata.ConfState, snapshot.Data)
	node.Must(err)
	s.changes = slices.DeleteFunc(s.changes, func(change raftpb.Entry) bool { return change.Index <= index })
	if first, _ := s.FirstIndex(); index >= first+options.TrailingEntries {
		node.Must(s.Compact(index - options.TrailingEntries))
	}
}
