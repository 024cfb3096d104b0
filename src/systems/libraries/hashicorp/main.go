// A key-value store over hashicorp/raft.
package main

import (
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"assay/node"
	"github.com/hashicorp/raft"
)

var options struct {
	Reads, Transport, Machine, LogStore, WriteErrors, Chores string
	ElectionTimeoutMs, CommitTimeoutMs, SnapshotIntervalMs   float64
	SnapshotEntries, TrailingEntries                         uint64
	MaxEntriesPerMessage, MaxMessagesInFlight                int
	RetainedSnapshots, SnapshotPadding                       int
	Pipeline, FastHeartbeats, PreVote, BatchApply            bool
}

func main() { node.Run(&options, start) }

func electionTimeout() time.Duration { return node.Duration(options.ElectionTimeoutMs) }

// A replica is what lasts as long as the process.
type replica struct {
	*transport
	logs      *storage
	snapshots *snapshotStore
	current   atomic.Pointer[server]
}

// A server lasts from NewRaft to Shutdown.
type server struct {
	*raft.Raft
	logs    *storage
	machine *machine
	// committedBefore is the commit index that this process had reached before the last Shutdown. Assay sees no
	// restart there, so it stands in for the new server's index, but only until that has caught up.
	committedBefore atomic.Uint64
	// readableTerm is the last term in which this server, as leader, has applied all that earlier leaders committed.
	readableTerm atomic.Uint64
	// changing has the nodes whose membership is being changed.
	changing sync.Map
}

func start(cluster node.Cluster) node.Replica {
	id := cluster.Joined
	if id == "" {
		id = cluster.Self
	}
	if options.Transport != "tcp" {
		options.SnapshotPadding = 0
	}
	snapshots := openSnapshots()
	logs := newStorage(snapshots)
	r := &replica{transport: newTransport(id, logs), logs: logs, snapshots: snapshots}
	if cluster.Joined == "" {
		// Bootstrap in memory at each start. On the disk, a crash could leave the bootstrap half done.
		var founders raft.Configuration
		for _, name := range cluster.Names {
			founders.Servers = append(founders.Servers, raft.Server{ID: raft.ServerID(name), Address: raft.ServerAddress(name)})
		}
		node.Must(raft.BootstrapCluster(configOf(id), r.logs, r.logs, raft.NewDiscardSnapshotStore(), r.transport, founders))
	}
	r.logs.open()
	r.startServer(0)
	if options.Chores != "none" {
		go r.doChores()
	}
	return r
}

func configOf(id string) *raft.Config {
	config := raft.DefaultConfig()
	config.LocalID = raft.ServerID(id)
	config.HeartbeatTimeout = electionTimeout()
	config.ElectionTimeout = electionTimeout()
	config.LeaderLeaseTimeout = electionTimeout() / 2
	config.CommitTimeout = node.Duration(options.CommitTimeoutMs)
	config.SnapshotInterval = node.Duration(options.SnapshotIntervalMs)
	config.SnapshotThreshold = options.SnapshotEntries
	config.TrailingLogs = options.TrailingEntries
	config.MaxAppendEntries = options.MaxEntriesPerMessage
	// Otherwise a leader that is only demoted would shut down too.
	config.ShutdownOnRemove = false
	config.LogLevel = "INFO"
	node.SetIfKnown(config, "PreVoteDisabled", !options.PreVote)
	node.SetIfKnown(config, "BatchApplyCh", options.BatchApply)
	node.SetIfKnown(config, "RestoreCommittedLogs", options.LogStore == "commit-tracking")
	return config
}

func (r *replica) startServer(committedBefore uint64) {
	s := &server{logs: r.logs, machine: newMachine(r.logs)}
	s.committedBefore.Store(committedBefore)
	var transport raft.Transport = r.transport
	if options.Transport == "tcp" {
		transport = newTCPTransport(r.address)
	}
	var err error
	s.Raft, err = raft.NewRaft(configOf(r.address), s.machine.asChosen(), r.logs.asChosen(), r.logs, r.snapshots, transport)
	node.Must(err)
	r.current.Store(s)
}

// A server's id and address are its node's name. One that replaces another gets a new one: "n2.417".
func nameOf[Text ~string](id Text) string {
	name, _, _ := strings.Cut(string(id), ".")
	return name
}

func (r *replica) Status() node.Status {
	s := r.current.Load()
	status := node.Status{Term: r.logs.term()}
	// Role and leader count only if they belong to that term.
	if state, leader := s.State(), s.Leader(); state != raft.Shutdown && r.logs.term() == status.Term {
		status.Role, status.Leader = state.String(), nameOf(leader)
	}
	status.CommitIndex = s.commitIndex()
	status.Applied, status.Digest = s.machine.digest()
	return status
}

func (r *replica) Durable() node.Durable { return r.logs.durable() }

func (s *server) commitIndex() uint64 {
	before := s.committedBefore.Load()
	index, _ := strconv.ParseUint(s.Stats()["commit_index"], 10, 64)
	if index < before {
		return before
	}
	s.committedBefore.Store(0)
	return index
}

func (r *replica) Execute(request node.Request) { go r.current.Load().execute(request) }

func (s *server) execute(request node.Request) {
	if s.State() == raft.Shutdown {
		request.Refuse(raft.ErrRaftShutdown)
		return
	}
	if request.Type() == "read" && options.Reads == "verify-leader" {
		if err := s.verifyLeader(); err != nil {
			request.Refuse(err)
		} else {
			s.machine.execute(request.Message)(request)
		}
		return
	}
	future := s.Apply(request.Command(node.NextID()), electionTimeout())
	switch err := future.Error(); err {
	case nil:
		future.Response().(node.Result)(request)
	case raft.ErrNotLeader, raft.ErrLeadershipTransferInProgress, raft.ErrEnqueueTimeout:
		request.Refuse(err)
	default:
		request.GiveUp(err)
	}
}

// verifyLeader is how Consul prepares a consistent read: one barrier in each term, then VerifyLeader.
func (s *server) verifyLeader() error {
	term := s.logs.term()
	if s.readableTerm.Load() != term {
		if err := s.Barrier(0).Error(); err != nil {
			return err
		}
	}
	if err := s.VerifyLeader().Error(); err != nil {
		return err
	}
	if s.logs.term() != term {
		return raft.ErrLeadershipLost
	}
	s.readableTerm.Store(term)
	return nil
}
