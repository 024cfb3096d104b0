package main

import (
	"encoding/json"
	"fmt"
	"io"
	"sync"
	"time"

	"assay/node"
	"github.com/hashicorp/raft"
)

// machine is the library's FSM. Reads come from other goroutines.
type machine struct {
	sync.Mutex
	state
	logs *storage
}

// state is what a snapshot holds.
type state struct {
	Store node.Store
	// Applied is the index of the last command.
	Applied uint64
}

func newMachine(logs *storage) *machine {
	return &machine{state: state{Store: node.Store{}}, logs: logs}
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
	return m.Store.Apply(command)
}

func (m *machine) digest() (applied, digest uint64) {
	m.Lock()
	defer m.Unlock()
	return m.Applied, m.Store.Digest()
}

// applyInOrder ends the process if the state already has this command or a later one. Otherwise the damage would show only
// if this server became the leader while clients still used the key.
func (m *machine) applyInOrder(log *raft.Log) node.Result {
	m.Lock()
	defer m.Unlock()
	if log.Index <= m.Applied {
		panic(fmt.Sprintf("entries are applied out of order: entry %d comes after entry %d", log.Index, m.Applied))
	}
	m.Applied = log.Index
	m.logs.applied.Store(log.Index)
	return m.Store.Apply(node.Parse(log.Data))
}

func (m *machine) Apply(log *raft.Log) any {
	time.Sleep(node.ApplyDelay())
	return m.applyInOrder(log)
}

func (m *machine) Snapshot() (raft.FSMSnapshot, error) {
	time.Sleep(copyTime + node.ApplyDelay())
	m.Lock()
	defer m.Unlock()
	data, err := json.Marshal(m.state)
	return snapshot(data), err
}

func (m *machine) Restore(source io.ReadCloser) error {
	time.Sleep(copyTime + node.ApplyDelay())
	var restored state
	if err := json.NewDecoder(source).Decode(&restored); err != nil {
		return err
	}
	m.Lock()
	defer m.Unlock()
	m.state = restored
	return nil
}

type batchingMachine struct{ *machine }

func (m batchingMachine) ApplyBatch(logs []*raft.Log) []any {
	time.Sleep(node.ApplyDelay())
	results := make([]any, len(logs))
	for i, log := range logs {
		if log.Type == raft.LogCommand {
			results[i] = m.applyInOrder(log)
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
