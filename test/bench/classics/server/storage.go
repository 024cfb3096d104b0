package main

import (
	"log"
	"os"

	"go.etcd.io/etcd/raft"
	"go.etcd.io/etcd/raft/raftpb"
)

// storage is the library's MemoryStorage, and three files:
//
//   - vote has the term and the vote, and is overwritten in place.
//   - snapshot has the newest snapshot.
//   - log has the entries after it. An entry replaces those that have its index or a higher one.
//
// The commit index is not stored. Any error ends the process.
type storage struct {
	*raft.MemoryStorage
	voteFile, logFile *os.File
	vote              raftpb.HardState
	logBytes          int
}

// reservedBytes are zeros at the end of a new log, so that a sync seldom has to store the file's size.
const reservedBytes = 32 << 10

func openStorage() *storage {
	s := &storage{MemoryStorage: raft.NewMemoryStorage()}
	snapshot := loadSnapshot()
	must(s.ApplySnapshot(snapshot))
	must(s.Append(entriesAfter(snapshot.Metadata, loadLog())))
	vote := loadVote()
	must(s.SetHardState(raftpb.HardState{Term: vote.Term, Vote: vote.Vote, Commit: snapshot.Metadata.Index}))

	// A killed process may have left bytes and names unsynced, and a power failure a torn end of the log.
	var err error
	s.voteFile, err = os.OpenFile("vote", os.O_WRONLY|os.O_CREATE, 0o644)
	must(err)
	s.saveVote(vote)
	syncFolder()
	s.rewriteLog()
	return s
}

func loadVote() raftpb.HardState {
	vote := raftpb.HardState{Term: 1}
	content, _ := readFile("vote")
	if records := splitRecords(content); len(records) > 0 {
		must(vote.Unmarshal(records[0]))
	}
	return vote
}

func (s *storage) saveVote(state raftpb.HardState) {
	s.vote = raftpb.HardState{Term: state.Term, Vote: state.Vote}
	writeAt(s.voteFile, appendRecord(nil, &s.vote), 0)
	if bug != "vote-unsynced" {
		syncData(s.voteFile)
	}
}

func loadLog() (entries []raftpb.Entry) {
	content, _ := readFile("log")
	for _, record := range splitRecords(content) {
		var entry raftpb.Entry
		must(entry.Unmarshal(record))
		if len(entries) > 0 && entry.Index <= entries[len(entries)-1].Index {
			if bug == "replaced-entries-return" {
				continue
			}
			entries = entries[:entry.Index-entries[0].Index]
		}
		entries = append(entries, entry)
	}
	return entries
}

// entriesAfter is for a crash between storing a snapshot and rewriting the log (Raft §7).
func entriesAfter(snapshot raftpb.SnapshotMetadata, entries []raftpb.Entry) []raftpb.Entry {
	if len(entries) == 0 || entries[0].Index == snapshot.Index+1 {
		return entries
	}
	if entries[0].Index > snapshot.Index {
		log.Fatalf("fatal: the log begins at %d, but the snapshot ends at %d", entries[0].Index, snapshot.Index)
	}
	if last := snapshot.Index - entries[0].Index; last < uint64(len(entries)) && entries[last].Term == snapshot.Term {
		return entries[last+1:]
	}
	return nil
}

func encodeEntries(entries []raftpb.Entry) (records []byte) {
	for i := range entries {
		records = appendRecord(records, &entries[i])
	}
	return records
}

// save stores what a Ready has. The term comes first, because no entry may have a higher one.
func (s *storage) save(ready raft.Ready, sync bool) {
	if state := ready.HardState; !raft.IsEmptyHardState(state) && (state.Term != s.vote.Term || state.Vote != s.vote.Vote) {
		s.saveVote(state)
	}
	if !raft.IsEmptySnap(ready.Snapshot) {
		must(s.ApplySnapshot(ready.Snapshot))
		saveSnapshot(ready.Snapshot)
		s.rewriteLog()
	}
	if len(ready.Entries) > 0 {
		records := encodeEntries(ready.Entries)
		writeAt(s.logFile, records, s.logBytes)
		s.logBytes += len(records)
		if sync {
			syncData(s.logFile)
		}
		must(s.Append(ready.Entries))
	}
}

// rewriteLog replaces the log by one that begins after the snapshot.
func (s *storage) rewriteLog() {
	var records []byte
	first := s.newest().Metadata.Index + 1
	if last, _ := s.LastIndex(); first <= last {
		entries, err := s.Entries(first, last+1, ^uint64(0))
		must(err)
		records = encodeEntries(entries)
	}
	if s.logFile != nil {
		must(s.logFile.Close())
	}
	s.logFile, s.logBytes = createDraft("log", append(records, make([]byte, reservedBytes)...)), len(records)
	must(s.logFile.Sync())
	must(os.Rename(s.logFile.Name(), "log"))
	if bug != "folder-unsynced" {
		syncFolder()
	}
}

func (s *storage) newest() raftpb.Snapshot {
	snapshot, err := s.Snapshot()
	must(err)
	return snapshot
}

// compact stores a snapshot of the own state machine, unless the leader has sent a newer one meanwhile.
func (s *storage) compact(state stateAt) {
	if state.index <= s.newest().Metadata.Index {
		return
	}
	snapshot, err := s.CreateSnapshot(state.index, nil, state.data)
	must(err)
	saveSnapshot(snapshot)
	s.rewriteLog()
	if first, _ := s.FirstIndex(); state.index >= first+trailingEntries {
		must(s.Compact(state.index - trailingEntries))
	}
}

// loadSnapshot lets a new server begin with an empty state that names the members.
func loadSnapshot() raftpb.Snapshot {
	var snapshot raftpb.Snapshot
	if content, exists := readFile("snapshot"); !exists {
		snapshot.Metadata = raftpb.SnapshotMetadata{Index: 1, Term: 1}
		for _, name := range names {
			snapshot.Metadata.ConfState.Voters = append(snapshot.Metadata.ConfState.Voters, idOf(name))
		}
	} else if records := splitRecords(content); len(records) == 1 {
		must(snapshot.Unmarshal(records[0]))
	} else {
		log.Fatal("fatal: the snapshot is damaged")
	}
	if bug == "index-apart" {
		snapshot.Data, _ = readFile("state")
	}
	return snapshot
}

func saveSnapshot(snapshot raftpb.Snapshot) {
	if bug == "index-apart" {
		replaceFile("snapshot", appendRecord(nil, &raftpb.Snapshot{Metadata: snapshot.Metadata}))
		replaceFile("state", snapshot.Data)
	} else {
		replaceFile("snapshot", appendRecord(nil, &snapshot))
	}
}

func replaceFile(name string, content []byte) {
	file := createDraft(name, content)
	if bug != "snapshot-unsynced" {
		must(file.Sync())
	}
	must(file.Close())
	must(os.Rename(file.Name(), name))
	syncFolder()
}
