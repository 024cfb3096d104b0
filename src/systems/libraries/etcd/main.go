// A key-value store over etcd's raft.
package main

import (
	"log"
	"os"
	"slices"
	"strconv"
	"sync"
	"time"

	"assay/node"
	"go.etcd.io/etcd/raft"
	"go.etcd.io/etcd/raft/raftpb"
)

var options struct {
	Reads                                                string
	ElectionTimeoutMs, HeartbeatMs                       float64
	PreVote, CheckQuorum                                 bool
	SnapshotEntries, TrailingEntries, MaxBytesPerMessage uint64
	MaxMessagesInFlight                                  int
}

func main() { node.Run(&options, start) }

type replica struct {
	node.Cluster
	// The lock guards all that follows. Go switches goroutines when it collects garbage, also in the simulator.
	sync.Mutex
	id      uint64
	raft    *raft.RawNode
	storage *storage
	// work tells the loop that the library may be ready.
	work chan struct{}
	// The state after the entry `applied`.
	applied uint64
	store   node.Store
	members raftpb.ConfState
	// waiting has the requests that this process has given to the library, by id.
	waiting map[uint64]node.Request
	// reads wait until their index is applied.
	reads []raft.ReadState
	// forwarded has the ids of the proposals that other nodes have sent.
	forwarded map[uint64]bool
}

func start(cluster node.Cluster) node.Replica {
	r := &replica{Cluster: cluster, work: make(chan struct{}, 1), store: node.Store{}}
	r.waiting, r.forwarded = map[uint64]node.Request{}, map[uint64]bool{}
	var founders []uint64
	if cluster.Joined == "" {
		r.id = r.placeOf(cluster.Self)
		for _, name := range cluster.Names {
			founders = append(founders, r.placeOf(name))
		}
	} else {
		r.id, _ = strconv.ParseUint(cluster.Joined, 10, 64)
	}
	r.storage = openStorage(founders)
	snapshot, err := r.storage.Snapshot()
	node.Must(err)
	r.restore(snapshot)
	config := raft.Config{
		ID:              r.id,
		ElectionTick:    int(options.ElectionTimeoutMs / options.HeartbeatMs),
		HeartbeatTick:   1,
		Storage:         r.storage,
		Applied:         r.applied,
		MaxSizePerMsg:   options.MaxBytesPerMessage,
		MaxInflightMsgs: options.MaxMessagesInFlight,
		CheckQuorum:     options.CheckQuorum,
		PreVote:         options.PreVote,
		Logger:          &raft.DefaultLogger{Logger: log.New(os.Stderr, "", 0)},
	}
	r.raft, err = raft.NewRawNode(&config)
	node.Must(err)
	r.handleAll()
	go r.loop()
	return r
}

func (r *replica) loop() {
	ticks := time.Tick(time.Duration(options.HeartbeatMs * float64(time.Millisecond)))
	for {
		select {
		case <-ticks:
			r.Lock()
			r.raft.Tick()
		case <-r.work:
			r.Lock()
		}
		r.handleAll()
		r.Unlock()
	}
}

func (r *replica) handleAll() {
	for r.raft.HasReady() {
		r.handle(r.raft.Ready())
	}
}

func (r *replica) wake() {
	select {
	case r.work <- struct{}{}:
	default:
	}
}

// handle keeps the order that the library's documentation demands: store, send, apply, advance.
func (r *replica) handle(ready raft.Ready) {
	r.storage.save(ready)
	for _, message := range ready.Messages {
		r.send(message)
	}
	r.restore(ready.Snapshot)
	for _, entry := range ready.CommittedEntries {
		r.apply(entry)
	}
	r.reads = slices.DeleteFunc(append(r.reads, ready.ReadStates...), r.serveRead)
	r.raft.Advance(ready)
	if r.isRemoved() {
		os.Exit(0)
	}
	r.storage.snapshotIfDue(r.applied, &r.members, r.store)
	for _, message := range ready.Messages {
		if message.Type == raftpb.MsgSnap {
			// As in etcd, this only means "sent". If it is lost, the follower's next rejection triggers another.
			r.raft.ReportSnapshot(message.To, raft.SnapshotFinish)
		}
	}
}

func (r *replica) restore(snapshot raftpb.Snapshot) {
	if !raft.IsEmptySnap(snapshot) {
		node.Must(r.store.Restore(snapshot.Data))
		r.applied, r.members = snapshot.Metadata.Index, snapshot.Metadata.ConfState
	}
}

func (r *replica) apply(entry raftpb.Entry) {
	r.applied = entry.Index
	if entry.Type == raftpb.EntryConfChange {
		r.applyChange(entry)
	} else if len(entry.Data) > 0 {
		command := node.Parse(entry.Data)
		r.answer(command.Number("msg_id"), r.store.Apply(command))
	}
}

func (r *replica) answer(id uint64, result node.Result) {
	if request, isOwn := r.waiting[id]; isOwn {
		delete(r.waiting, id)
		result(request)
	}
}

func (r *replica) serveRead(read raft.ReadState) bool {
	if read.Index > r.applied {
		return false
	}
	context := node.Record(read.RequestCtx)
	r.answer(context.Number(), func(request node.Request) { r.store.Apply(request.Message)(request) })
	return true
}

func (r *replica) Execute(request node.Request) {
	r.Lock()
	defer r.Unlock()
	r.propose(request, func(id uint64) error {
		if request.Type() != "read" || options.Reads == "log" {
			return r.raft.Propose(request.Command(id))
		}
		r.raft.ReadIndex(node.Record{}.WithNumber(id))
		return nil
	})
}

// propose gives a request to the library once. If the library drops it later, the client gets no answer.
func (r *replica) propose(request node.Request, propose func(id uint64) error) {
	id := node.NextID()
	if r.raft.BasicStatus().Lead == raft.None {
		request.Refuse(raft.ErrProposalDropped)
	} else if err := propose(id); err != nil {
		request.Refuse(err)
	} else {
		r.waiting[id] = request
		r.wake()
	}
}

var roles = map[raft.StateType]string{
	raft.StateFollower: "follower", raft.StatePreCandidate: "candidate", raft.StateCandidate: "candidate", raft.StateLeader: "leader",
}

func (r *replica) Status() node.Status {
	r.Lock()
	defer r.Unlock()
	// Persist first: a term is reported only once it is on the disk.
	r.handleAll()
	status := r.raft.BasicStatus()
	return node.Status{Role: roles[status.RaftState], Leader: r.nameOf(status.Lead), Term: status.Term, CommitIndex: status.Commit}
}
