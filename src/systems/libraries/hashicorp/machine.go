package main

import (
	"encoding/json"
	"io"
	"sync"
	"time"

	"assay/node"
	"github.com/hashicorp/raft"
)

// machine is the library's FSM. Reads come from other goroutines.
type machine struct {
	sync.Mutex
	store node.Store
}

// copyTime is how long it takes to copy the state. In the simulator, nothing could happen meanwhile without a sleep.
const copyTime = 2 * time.Millisecond

// asChosen adds the optional interface that the options name.
func (m *machine) asChosen() raft.FSM {
	switch options.Machine {
	case "batching":
		return batchingMachine{m}
	case "configuration-store":
		return configurationStore{m}
	}
	return m
}

func (m *machine) execute(command node.Message) node.Result {
	m.Lock()
	defer m.Unlock()
	return m.store.Apply(command)
}

func (m *machine) Apply(log *raft.Log) any {
	time.Sleep(node.ApplyDelay())
	return m.execute(node.Parse(log.Data))
}

func (m *machine) Snapshot() (raft.FSMSnapshot, error) {
	time.Sleep(copyTime + node.ApplyDelay())
	m.Lock()
	defer m.Unlock()
	return snapshot(m.store.Snapshot()), nil
}

func (m *machine) Restore(source io.ReadCloser) error {
	time.Sleep(copyTime + node.ApplyDelay())
	var state json.RawMessage
	if err := json.NewDecoder(source).Decode(&state); err != nil {
		return err
	}
	m.Lock()
	defer m.Unlock()
	return m.store.Restore(state)
}

type batchingMachine struct{ *machine }

func (m batchingMachine) ApplyBatch(logs []*raft.Log) []any {
	time.Sleep(node.ApplyDelay())
	results := make([]any, len(logs))
	for i, log := range logs {
		if log.Type == raft.LogCommand {
			results[i] = m.execute(node.Parse(log.Data))
		}
	}
	return results
}

type configurationStore struct{ *machine }

func (configurationStore) StoreConfiguration(uint64, raft.Configuration) {
	time.Sleep(node.ApplyDelay())
}

type snapshot []byte

func (s snapshot) Persist(sink raft.SnapshotSink) error {
	time.Sleep(node.ApplyDelay())
	_, err := sink.Write(s)
	return err
}

func (snapshot) Release() {}
