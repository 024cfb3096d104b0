// A key-value store over hashicorp/raft.
package main

import (
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"assay/node"
	"github.com/hashicorp/raft"
)

var options struct {
	Reads                                                  string
	ElectionTimeoutMs, CommitTimeoutMs, SnapshotIntervalMs float64
	SnapshotEntries, TrailingEntries                       uint64
	MaxEntriesPerMessage                                   int
	Pipeline, FastHeartbeats                               bool
}

func main() { node.Run(&options, start) }

func duration(ms float64) time.Duration { return time.Duration(ms * float64(time.Millisecond)) }

type replica struct {
	*transport
	raft    *raft.Raft
	logs    *storage
	machine *machine
	// readableTerm is the last term in which this node, as leader, has applied all that earlier leaders committed.
	readableTerm atomic.Uint64
	// changing has the nodes whose membership is being changed.
	changing sync.Map
}

func start(cluster node.Cluster) node.Replica {
	id := cluster.Joined
	if id == "" {
		id = cluster.Self
	}
	config := raft.DefaultConfig()
	config.LocalID = raft.ServerID(id)
	config.HeartbeatTimeout = duration(options.ElectionTimeoutMs)
	config.ElectionTimeout = config.HeartbeatTimeout
	config.LeaderLeaseTimeout = config.HeartbeatTimeout / 2
	config.CommitTimeout = duration(options.CommitTimeoutMs)
	config.SnapshotInterval = duration(options.SnapshotIntervalMs)
	config.SnapshotThreshold = options.SnapshotEntries
	config.TrailingLogs = options.TrailingEntries
	config.MaxAppendEntries = options.MaxEntriesPerMessage
	config.LogLevel = "INFO"

	r := &replica{transport: newTransport(id), logs: newStorage(), machine: &machine{store: node.Store{}}}
	if cluster.Joined == "" {
		// Bootstrap in memory at each start. On the disk, a crash could leave the bootstrap half done.
		var founders raft.Configuration
		for _, name := range cluster.Names {
			founders.Servers = append(founders.Servers, raft.Server{ID: raft.ServerID(name), Address: raft.ServerAddress(name)})
		}
		node.Must(raft.BootstrapCluster(config, r.logs, r.logs, raft.NewDiscardSnapshotStore(), r.transport, founders))
	}
	snapshots, err := raft.NewFileSnapshotStore(".", 2, os.Stderr)
	node.Must(err)
	// The library creates this folder without a sync, and a killed process may have left a snapshot's name unsynced.
	node.SyncFolder("snapshots")
	r.logs.open()
	r.raft, err = raft.NewRaft(config, r.machine, r.logs, r.logs, snapshots, r.transport)
	node.Must(err)
	return r
}

// A server's id and address are its node's name. One that replaces another gets a new one: "n2.417".
func nameOf[Text ~string](id Text) string {
	name, _, _ := strings.Cut(string(id), ".")
	return name
}

func (r *replica) Status() node.Status {
	status := node.Status{Term: r.logs.term()}
	// Role and leader count only if they belong to that term.
	if state, leader := r.raft.State(), r.raft.Leader(); state != raft.Shutdown && r.logs.term() == status.Term {
		status.Role, status.Leader = state.String(), nameOf(leader)
	}
	status.CommitIndex, _ = strconv.ParseUint(r.raft.Stats()["commit_index"], 10, 64)
	return status
}

func (r *replica) Execute(request node.Request) {
	go func() {
		if request.Type() == "read" && options.Reads == "verify-leader" {
			if err := r.verifyLeader(); err != nil {
				request.Refuse(err)
			} else {
				r.machine.execute(request.Message)(request)
			}
			return
		}
		future := r.raft.Apply(request.Command(node.NextID()), 0)
		switch err := future.Error(); err {
		case nil:
			future.Response().(node.Result)(request)
		case raft.ErrNotLeader, raft.ErrLeadershipTransferInProgress:
			request.Refuse(err)
		default:
			request.GiveUp(err)
		}
	}()
}

// verifyLeader is how Consul prepares a consistent read: one barrier in each term, then VerifyLeader.
func (r *replica) verifyLeader() error {
	term := r.logs.term()
	if r.readableTerm.Load() != term {
		if err := r.raft.Barrier(0).Error(); err != nil {
			return err
		}
	}
	if err := r.raft.VerifyLeader().Error(); err != nil {
		return err
	}
	if r.logs.term() != term {
		return raft.ErrLeadershipLost
	}
	r.readableTerm.Store(term)
	return nil
}

func (r *replica) TransferLeadership(request node.Request) {
	target := r.member(request.Text("node_id"))
	switch {
	case r.raft.State() != raft.Leader:
		request.Refuse(raft.ErrNotLeader)
	case target == nil || target.Suffrage != raft.Voter:
		request.Answer("text", "it is no voter")
	default:
		go func() {
			if err := r.raft.LeadershipTransferToServer(target.ID, target.Address).Error(); err != nil {
				request.Answer("text", err.Error())
			} else {
				request.Answer()
			}
		}()
	}
}

func (r *replica) ChangeMembership(request node.Request) {
	name := request.Text("node_id")
	if _, isChanging := r.changing.LoadOrStore(name, true); isChanging {
		request.Refuse(errors.New("an earlier change is under way"))
		return
	}
	go func() {
		defer r.changing.Delete(name)
		if id, err := r.change(request.Text("change"), name); err != nil {
			request.GiveUp(err)
		} else {
			request.Answer("id", string(id))
		}
	}()
}

func (r *replica) change(change, name string) (raft.ServerID, error) {
	member := r.member(name)
	switch {
	case change == "remove" && member != nil:
		return member.ID, r.raft.RemoveServer(member.ID, 0, 0).Error()
	case change == "add" && member == nil:
		id := raft.ServerID(fmt.Sprint(name, ".", node.NextID()))
		return id, r.raft.AddNonvoter(id, raft.ServerAddress(id), 0, 0).Error()
	case change == "promote" && member == nil:
		return "", errors.New("it is no member")
	case change == "promote" && member.Suffrage != raft.Voter:
		return member.ID, r.raft.AddVoter(member.ID, member.Address, 0, 0).Error()
	}
	// No change seems needed. The barrier rules out that this node's configuration is stale or uncommitted.
	term := r.logs.term()
	if err := r.raft.Barrier(0).Error(); err != nil {
		return "", err
	}
	if r.logs.term() != term {
		return "", raft.ErrLeadershipLost
	}
	if member == nil {
		return "", nil
	}
	return member.ID, nil
}

func (r *replica) member(name string) *raft.Server {
	future := r.raft.GetConfiguration()
	node.Must(future.Error())
	for _, server := range future.Configuration().Servers {
		if nameOf(server.ID) == name {
			return &server
		}
	}
	return nil
}
