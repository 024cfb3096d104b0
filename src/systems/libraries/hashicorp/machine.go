package main

import (
	"io"
	"sync"

	"assay/node"
	"github.com/hashicorp/raft"
)

// machine is the library's FSM. Reads come from other goroutines.
type machine struct {
	sync.Mutex
	store node.Store
}

func (m *machine) execute(command node.Message) node.Result {
	m.Lock()
	defer m.Unlock()
	return m.store.Apply(command)
}

func (m *machine) Apply(log *raft.Log) any { return m.execute(node.Parse(log.Data)) }

func (m *machine) Snapshot() (raft.FSMSnapshot, error) {
	m.Lock()
	defer m.Unlock()
	return snapshot(m.store.Snapshot()), nil
}

func (m *machine) Restore(source io.ReadCloser) error {
	data, err := io.ReadAll(source)
	if err != nil {
		return err
	}
	m.Lock()
	defer m.Unlock()
	return m.store.Restore(data)
}

type snapshot []byte

func (s snapshot) Persist(sink raft.SnapshotSink) error {
	_, err := sink.Write(s)
	return err
}

func (snapshot) Release() {}
