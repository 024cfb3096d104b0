package main

import (
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/raft"
	"go.etcd.io/etcd/raft/raftpb"
)

// replica drives the library. Only the goroutine of run touches node and storage.
type replica struct {
	node      *raft.RawNode
	storage   *storage
	machine   *machine
	transport *transport
	calls     chan func()
	// readIndexes has the index that a read must wait for.
	readIndexes mailboxes[uint64]
	// status has only what is stored.
	status atomic.Pointer[raft.BasicStatus]
}

const electionTicks = 5

func newReplica(id uint64, storage *storage, machine *machine) *replica {
	node, err := raft.NewRawNode(&raft.Config{
		ID:              id,
		ElectionTick:    electionTicks,
		HeartbeatTick:   1,
		Storage:         storage,
		MaxSizePerMsg:   4 << 10,
		MaxInflightMsgs: 64,
		CheckQuorum:     true,
		PreVote:         preVote,
	})
	must(err)
	r := &replica{node: node, storage: storage, machine: machine, transport: newTransport(id), calls: make(chan func())}
	r.publishStatus()
	return r
}

func (r *replica) run() {
	ticks := time.Tick(electionTimeout / electionTicks)
	for {
		select {
		case <-ticks:
			r.node.Tick()
		case message := <-r.transport.received:
			r.step(message)
		case call := <-r.calls:
			call()
		case state := <-r.machine.snapshots:
			r.storage.compact(state)
		}
		for r.node.HasReady() {
			r.handle(r.node.Ready())
		}
	}
}

// step also takes the messages that wait, so that one sync serves them all. The library may refuse any of them.
func (r *replica) step(message raftpb.Message) {
	_ = r.node.Step(message)
	for waiting := len(r.transport.received); waiting > 0; waiting-- {
		_ = r.node.Step(<-r.transport.received)
	}
}

func (r *replica) handle(ready raft.Ready) {
	// A leader may send its entries while it stores them (Raft thesis, §10.2.1).
	if leads := r.node.BasicStatus().RaftState == raft.StateLeader; leads || bug == "early-acknowledgement" {
		r.transport.send(ready.Messages)
		r.storage.save(ready, true)
	} else {
		r.storage.save(ready, bug != "log-unsynced")
		r.transport.send(ready.Messages)
	}
	if len(ready.CommittedEntries) > 0 || !raft.IsEmptySnap(ready.Snapshot) {
		r.machine.committed <- ready
	}
	for _, state := range ready.ReadStates {
		r.readIndexes.deliver(string(state.RequestCtx), state.Index)
	}
	r.node.Advance(ready)
	for _, message := range ready.Messages {
		if message.Type == raftpb.MsgSnap {
			// If it gets lost, the follower rejects the next entries, and the library sends another.
			r.node.ReportSnapshot(message.To, raft.SnapshotFinish)
		}
	}
	r.publishStatus()
}

func (r *replica) publishStatus() {
	status := r.node.BasicStatus()
	r.status.Store(&status)
}

// propose returns an error only if the command is in no log, and was not forwarded.
func (r *replica) propose(command string) error {
	refusal := make(chan error, 1)
	r.calls <- func() { refusal <- r.node.Propose([]byte(command)) }
	return <-refusal
}

// askForReadIndex asks only once: this version of the library may confirm a deposed leader if an id comes twice.
func (r *replica) askForReadIndex(id string) {
	r.calls <- func() {
		if status := r.node.BasicStatus(); bug == "unconfirmed-leader" && status.RaftState == raft.StateLeader {
			r.readIndexes.deliver(id, status.Commit)
		} else {
			r.node.ReadIndex([]byte(id))
		}
	}
}
