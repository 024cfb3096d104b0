package main

import (
	"encoding/json"
	"strings"
	"sync"

	"go.etcd.io/etcd/raft"
	"go.etcd.io/etcd/raft/raftpb"
)

// machine is the replicated state. One goroutine applies entries, one takes snapshots, and those of requests read.
type machine struct {
	// applying keeps a snapshot out of a batch, and mutex a read out of an entry.
	applying sync.Mutex
	mutex    sync.RWMutex
	values   map[string]string
	// index is that of the last entry in values.
	index uint64

	// readable tells readers how far values has got.
	readable *progress
	// results has the value that a command's key held before.
	results     mailboxes[string]
	committed   chan raft.Ready
	snapshotDue chan struct{}
	snapshots   chan stateAt
}

type stateAt struct {
	index uint64
	data  []byte
}

func newMachine(snapshot raftpb.Snapshot) *machine {
	m := &machine{
		readable:    newProgress(),
		committed:   make(chan raft.Ready, 256),
		snapshotDue: make(chan struct{}, 1),
		snapshots:   make(chan stateAt),
	}
	m.restore(snapshot)
	return m
}

func (m *machine) applyAll() {
	var sinceSnapshot uint64
	for ready := range m.committed {
		m.applyBatch(ready)
		if sinceSnapshot += uint64(len(ready.CommittedEntries)); sinceSnapshot >= snapshotEntries {
			sinceSnapshot = 0
			offer(m.snapshotDue, struct{}{})
		}
	}
}

func (m *machine) applyBatch(ready raft.Ready) {
	m.applying.Lock()
	defer m.applying.Unlock()
	if !raft.IsEmptySnap(ready.Snapshot) {
		m.restore(ready.Snapshot)
	}
	for _, entry := range ready.CommittedEntries {
		if bug == "read-race" {
			m.readable.advance(entry.Index)
			m.apply(entry)
		} else {
			m.apply(entry)
			m.readable.advance(entry.Index)
		}
	}
}

func (m *machine) restore(snapshot raftpb.Snapshot) {
	values := map[string]string{}
	if len(snapshot.Data) > 0 {
		must(json.Unmarshal(snapshot.Data, &values))
	}
	m.mutex.Lock()
	m.values, m.index = values, snapshot.Metadata.Index
	m.mutex.Unlock()
	m.readable.advance(snapshot.Metadata.Index)
}

// apply executes ID/write/KEY/VALUE or ID/cas/KEY/OLD/NEW. A leader's first entry is empty.
func (m *machine) apply(entry raftpb.Entry) {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	m.index = entry.Index
	if len(entry.Data) == 0 {
		return
	}
	words := strings.Split(string(entry.Data), "/")
	id, verb, key := words[0], words[1], words[2]
	before := m.valueOf(key)
	if verb == "write" || before == words[3] {
		m.values[key] = words[len(words)-1]
	}
	m.results.deliver(id, before)
}

func (m *machine) read(key string) string {
	m.mutex.RLock()
	defer m.mutex.RUnlock()
	return m.valueOf(key)
}

func (m *machine) valueOf(key string) string {
	if value, exists := m.values[key]; exists {
		return value
	}
	return "null"
}

func (m *machine) takeSnapshots() {
	for range m.snapshotDue {
		m.snapshots <- m.capture()
	}
}

func (m *machine) capture() stateAt {
	if bug != "snapshot-race" {
		m.applying.Lock()
		defer m.applying.Unlock()
	}
	data := m.encode()
	return stateAt{m.lastApplied(), data}
}

func (m *machine) encode() []byte {
	m.mutex.RLock()
	defer m.mutex.RUnlock()
	data, err := json.Marshal(m.values)
	must(err)
	return data
}

func (m *machine) lastApplied() uint64 {
	m.mutex.RLock()
	defer m.mutex.RUnlock()
	return m.index
}
