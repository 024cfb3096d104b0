// A key-value store over etcd's raft.
package main

import (
	"errors"
	"log"
	"os"
	"strconv"
	"sync"
	"time"

	raft "assay/etcd-raft/values"
	raftpb "assay/etcd-raft/values"
	"assay/node"
)

var options struct {
	Reads, Loop, SlowThread, Changes                                            string
	ElectionTimeoutMs, HeartbeatMs                                              float64
	PreVote, CheckQuorum, StepDownOnRemoval, ForwardProposals                   bool
	RetryReads, SyncCommit, DetectFailures                                      bool
	SnapshotEntries, TrailingEntries                                            uint64
	MaxBytesPerMessage, MaxBytesInFlight, MaxBytesUncommitted, MaxBytesApplying uint64
	MaxMessagesInFlight                                                         int
}

func main() { node.Run(&options, start) }

func electionTicks() int { return int(options.ElectionTimeoutMs / options.HeartbeatMs) }

type replica struct {
	node.Cluster
	// The lock guards all that follows. A goroutine holds it unless it waits.
	sync.Mutex
	id      uint64
	raft    *raft.RawNode
	storage *storage
	// isAsync tells whether the library runs with AsyncStorageWrites.
	isAsync bool
	// work tells the loop that the library may be ready.
	work              *sync.Cond
	applier, appender *thread
	ticks             int
	// The state after the entry `applied`.
	applied uint64
	store   node.Store
	members raftpb.ConfState
	// unappliedChanges counts the changes of members that the library has handed out, and the node has not applied yet.
	unappliedChanges int
	// proposedChanges has the ids of the changes that were proposed since the last Ready.
	proposedChanges []uint64
	// afterJoint has the answers that are due once the library has left the joint configuration.
	afterJoint []func()
	// waiting has the requests that this process has given to the library, by id.
	waiting map[uint64]node.Request
	reads   []*read
	peers
}

func start(cluster node.Cluster) node.Replica {
	r := &replica{Cluster: cluster, store: node.Store{}, waiting: map[uint64]node.Request{}, peers: newPeers(cluster.Names)}
	r.Lock()
	defer r.Unlock()
	r.work, r.applier, r.appender = sync.NewCond(r), newThread(r), newThread(r)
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
	config := r.config()
	r.isAsync = node.SetIfKnown(config, "AsyncStorageWrites", options.Loop == "async") && options.Loop == "async"
	r.raft, err = raft.NewRawNode(config)
	node.Must(err)
	go r.loop()
	go func() {
		for range time.Tick(node.Duration(options.HeartbeatMs)) {
			r.tick()
		}
	}()
	return r
}

func (r *replica) config() *raft.Config {
	config := &raft.Config{
		ID:                        r.id,
		ElectionTick:              electionTicks(),
		HeartbeatTick:             1,
		Storage:                   r.storage,
		Applied:                   r.applied,
		MaxSizePerMsg:             options.MaxBytesPerMessage,
		MaxCommittedSizePerReady:  options.MaxBytesApplying,
		MaxUncommittedEntriesSize: options.MaxBytesUncommitted,
		MaxInflightMsgs:           options.MaxMessagesInFlight,
		CheckQuorum:               options.CheckQuorum,
		PreVote:                   options.PreVote,
		DisableProposalForwarding: !options.ForwardProposals,
		Logger:                    &raft.DefaultLogger{Logger: log.New(os.Stderr, "", 0)},
	}
	if options.Reads == "lease" {
		config.ReadOnlyOption = raft.ReadOnlyLeaseBased
	}
	if options.MaxBytesInFlight > 0 {
		node.SetIfKnown(config, "MaxInflightBytes", max(options.MaxBytesInFlight, options.MaxBytesPerMessage))
	}
	node.SetIfKnown(config, "StepDownOnRemoval", options.StepDownOnRemoval)
	return config
}

func (r *replica) tick() {
	r.Lock()
	defer r.Unlock()
	r.ticks++
	r.raft.Tick()
	r.retryReads()
	r.watchPeers()
	r.handOverIfNoVoter()
	r.work.Signal()
}

func (r *replica) Execute(request node.Request) {
	r.Lock()
	defer r.Unlock()
	r.propose(request, func(id uint64) error {
		if request.Type() != "read" || options.Reads == "log" {
			return r.raft.Propose(request.Command(id))
		}
		r.beginRead(id, request.Message)
		return nil
	})
}

// propose gives a request to the library once. If the library drops it later, the client gets no answer.
func (r *replica) propose(request node.Request, propose func(id uint64) error) {
	id := node.NextID()
	if r.isRemoved() || r.leadsWithoutVote() {
		request.Refuse(errors.New("this server is no voter any more"))
	} else if r.raft.BasicStatus().Lead == raft.None {
		request.Refuse(raft.ErrProposalDropped)
	} else if err := propose(id); err != nil {
		request.Refuse(err)
	} else {
		r.waiting[id] = request
		r.work.Signal()
	}
}

func (r *replica) answer(id uint64, result node.Result) {
	if request, isOwn := r.waiting[id]; isOwn {
		delete(r.waiting, id)
		result(request)
	}
}

var roles = map[raft.StateType]string{
	raft.StateFollower: "follower", raft.StatePreCandidate: "candidate", raft.StateCandidate: "candidate", raft.StateLeader: "leader",
}

func (r *replica) Durable() node.Durable {
	r.Lock()
	defer r.Unlock()
	return node.Durable{Term: r.storage.state.Term, Vote: r.nameOf(r.storage.state.Vote), LastIndex: r.storage.lastIndex()}
}

// Status reports a term only once it is on the disk.
func (r *replica) Status() node.Status {
	r.Lock()
	defer r.Unlock()
	status := r.raft.BasicStatus()
	reported := node.Status{Term: r.storage.state.Term, CommitIndex: status.Commit, Applied: r.applied, Digest: r.store.Digest()}
	if status.Term == reported.Term {
		reported.Role, reported.Leader = roles[status.RaftState], r.nameOf(status.Lead)
	}
	return reported
}
