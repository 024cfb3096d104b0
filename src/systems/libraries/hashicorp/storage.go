package main

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"

	"assay/node"
	"github.com/hashicorp/raft"
)

// storage is the library's LogStore and StableStore. As with raft-boltdb, each call is atomic and durable.
type storage struct {
	sync.Mutex
	journal     *node.Journal
	snapshots   *snapshotStore
	logs        map[uint64]raft.Log
	first, last uint64
	values      map[string][]byte
	// The commit index that the next StoreLogs stores, and the one that the last has stored.
	staged    atomic.Uint64
	committed uint64
	// applied is the index of the last command that the state machine has got.
	applied atomic.Uint64
	// synced can be read without waiting for a write.
	synced atomic.Pointer[node.Durable]
}

// The kinds of records.
const (
	storeLogs = iota
	deleteRange
	setValue
)

// The keys of the library.
const termKey, voteTermKey, voteKey = "CurrentTerm", "LastVoteTerm", "LastVoteCand"

// cachedEntries is small, so that the cache also has misses.
const cachedEntries = 32

var failedWrites atomic.Uint64

func newStorage(snapshots *snapshotStore) *storage {
	return &storage{snapshots: snapshots, logs: map[uint64]raft.Log{}, values: map[string][]byte{}}
}

// asChosen puts the library's cache in front of the store, if the options say so.
func (s *storage) asChosen() raft.LogStore {
	if options.LogStore != "cached" {
		return s
	}
	cache, err := raft.NewLogCache(cachedEntries, s)
	node.Must(err)
	return cache
}

func (s *storage) IsMonotonic() bool { return options.LogStore == "monotonic" }

// open replays the journal. Changes made before this call stay in memory only.
func (s *storage) open() { s.journal = node.OpenJournal(s.apply) }

func (s *storage) write(record node.Record) error {
	s.Lock()
	defer s.Unlock()
	if s.journal != nil {
		err := s.journal.Append(record, true)
		if options.WriteErrors == "exit" {
			node.Must(err)
		}
		if err != nil {
			failedWrites.Add(1)
			return err
		}
	}
	s.apply(record)
	return nil
}

func (s *storage) apply(data []byte) {
	switch record := node.Record(data); record.Number() {
	case storeLogs:
		s.committed = record.Number()
		for len(record) > 0 {
			log := raft.Log{Index: record.Number(), Term: record.Number(), Type: raft.LogType(record.Number()), Data: record.Bytes()}
			s.logs[log.Index] = log
			s.include(log.Index)
		}
	case deleteRange:
		from, to := record.Number(), record.Number()
		s.first, s.last = 0, 0
		for index := range s.logs {
			if from <= index && index <= to {
				delete(s.logs, index)
			} else {
				s.include(index)
			}
		}
	case setValue:
		key := string(record.Bytes())
		s.values[key] = record.Bytes()
	}
	synced := node.Durable{LastIndex: s.last}
	if term := s.values[termKey]; term != nil {
		synced.Term = binary.BigEndian.Uint64(term)
		if bytes.Equal(s.values[voteTermKey], term) {
			synced.Vote = nameOf(string(s.values[voteKey]))
		}
	}
	s.synced.Store(&synced)
}

func (s *storage) durable() (disk node.Durable) {
	if synced := s.synced.Load(); synced != nil {
		disk = *synced
	}
	disk.LastIndex = max(disk.LastIndex, s.snapshots.covered.Load())
	return disk
}

func (s *storage) include(index uint64) {
	if s.first == 0 || index < s.first {
		s.first = index
	}
	s.last = max(s.last, index)
}

func (s *storage) FirstIndex() (uint64, error) {
	s.Lock()
	defer s.Unlock()
	return s.first, nil
}

func (s *storage) LastIndex() (uint64, error) {
	s.Lock()
	defer s.Unlock()
	return s.last, nil
}

func (s *storage) GetLog(index uint64, log *raft.Log) error {
	s.Lock()
	defer s.Unlock()
	found, exists := s.logs[index]
	if !exists {
		return raft.ErrLogNotFound
	}
	*log = found
	return nil
}

func (s *storage) StoreLog(log *raft.Log) error { return s.StoreLogs([]*raft.Log{log}) }

func (s *storage) StoreLogs(logs []*raft.Log) error {
	record := node.Record{storeLogs}.WithNumber(s.staged.Load())
	for _, log := range logs {
		record = record.WithNumber(log.Index).WithNumber(log.Term).WithNumber(uint64(log.Type)).WithBytes(log.Data)
	}
	err := s.write(record)
	if err == nil && len(logs) > 0 {
		s.requireNoHole(logs[0].Index - 1)
	}
	return err
}

// requireNoHole ends the process if the entry before new ones is lost. Otherwise the loss would show only if the server
// restarted before its next snapshot.
func (s *storage) requireNoHole(previous uint64) {
	s.Lock()
	defer s.Unlock()
	if _, exists := s.logs[previous]; !exists && previous > s.snapshots.covered.Load() {
		panic(fmt.Sprintf("the log has a hole: entry %d is stored, but entry %d is neither in the log nor in a snapshot", previous+1, previous))
	}
}

func (s *storage) StageCommitIndex(index uint64) error {
	s.staged.Store(index)
	return nil
}

func (s *storage) GetCommitIndex() (uint64, error) {
	s.Lock()
	defer s.Unlock()
	return min(s.committed, s.last), nil
}

func (s *storage) DeleteRange(from, to uint64) error {
	s.requireDispensable(from, to)
	return s.write(node.Record{deleteRange}.WithNumber(from).WithNumber(to))
}

// requireDispensable ends the process if the range has an applied entry that no snapshot covers. Otherwise the loss would
// show only if the other copies failed before the leader sent it again.
func (s *storage) requireDispensable(from, to uint64) {
	if last := min(to, s.applied.Load()); last >= from && last > s.snapshots.covered.Load() {
		panic(fmt.Sprintf("the log loses a committed entry: entry %d is deleted, but it is applied and in no snapshot", last))
	}
}

func (s *storage) Set(key, value []byte) error {
	return s.write(node.Record{setValue}.WithBytes(key).WithBytes(value))
}

func (s *storage) Get(key []byte) ([]byte, error) {
	s.Lock()
	defer s.Unlock()
	value, exists := s.values[string(key)]
	if !exists {
		// The library knows this error by its text.
		return nil, errors.New("not found")
	}
	return value, nil
}

func (s *storage) SetUint64(key []byte, value uint64) error {
	err := s.Set(key, binary.BigEndian.AppendUint64(nil, value))
	if string(key) == termKey {
		// The library would panic on purpose, which would count as a crash.
		node.Must(err)
	}
	return err
}

func (s *storage) GetUint64(key []byte) (uint64, error) {
	value, err := s.Get(key)
	if err != nil {
		return 0, err
	}
	return binary.BigEndian.Uint64(value), nil
}

func (s *storage) term() uint64 {
	term, _ := s.GetUint64([]byte(termKey))
	return term
}
