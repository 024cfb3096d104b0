package main

import (
	"errors"
	"slices"
	"strconv"

	"assay/node"
	"go.etcd.io/etcd/raft"
	"go.etcd.io/etcd/raft/raftpb"
)

// The lowest digits of an id are the place of its node, from 1. The library forbids to use an id again, so a server that is
// added gets the index of that change in the higher digits.
const places = 0x100

func (r *replica) placeOf(name string) uint64 { return uint64(slices.Index(r.Names, name) + 1) }

func (r *replica) nameOf(id uint64) string {
	if id == raft.None {
		return ""
	}
	return r.Names[id%places-1]
}

func (r *replica) memberAt(place uint64) (id uint64, isVoter bool) {
	for _, id := range append(slices.Clone(r.members.Voters), r.members.Learners...) {
		if id%places == place {
			return id, slices.Contains(r.members.Voters, id)
		}
	}
	return raft.None, false
}

var changes = map[string]raftpb.ConfChangeType{
	"remove": raftpb.ConfChangeRemoveNode, "add": raftpb.ConfChangeAddLearnerNode, "promote": raftpb.ConfChangeAddNode,
}

func (r *replica) ChangeMembership(request node.Request) {
	r.Lock()
	defer r.Unlock()
	if r.raft.BasicStatus().RaftState != raft.StateLeader {
		request.Refuse(errors.New("not the leader"))
		return
	}
	// The only other voter might never learn of the commit, and wait for the removed leader forever (raft/doc.go).
	if voters := r.members.Voters; request.Text("change") == "remove" && request.Text("node_id") == r.Self && len(voters) == 2 {
		r.raft.TransferLeader(voters[0] + voters[1] - r.id)
		r.wake()
		request.Refuse(errors.New("the other voter must lead first"))
		return
	}
	r.propose(request, func(id uint64) error {
		return r.raft.ProposeConfChange(raftpb.ConfChange{ID: id, Type: changes[request.Text("change")], NodeID: r.placeOf(request.Text("node_id"))})
	})
}

// applyChange decides what a change means, as etcd does: only now are the members known for certain. The id None cancels it.
func (r *replica) applyChange(entry raftpb.Entry) {
	var change raftpb.ConfChange
	node.Must(change.Unmarshal(entry.Data))
	place := change.NodeID
	id, isVoter := r.memberAt(place)
	var refusal error
	change.NodeID = id
	switch {
	case change.Type == raftpb.ConfChangeAddLearnerNode && id == raft.None:
		id = entry.Index*places + place
		change.NodeID = id
	case change.Type == raftpb.ConfChangeAddLearnerNode:
		change.NodeID = raft.None
	case change.Type == raftpb.ConfChangeAddNode && id == raft.None:
		refusal = errors.New("it is no member")
	case change.Type == raftpb.ConfChangeRemoveNode && isVoter && len(r.members.Voters) == 1:
		change.NodeID, refusal = raft.None, errors.New("it is the last voter")
	}
	r.members = *r.raft.ApplyConfChange(change)
	r.answer(change.ID, func(request node.Request) {
		if refusal != nil {
			request.Refuse(refusal)
		} else {
			request.Answer("id", strconv.FormatUint(id, 10))
		}
	})
}

// isRemoved tells whether this server has applied its own removal. The library lets a leader go on then; etcd stops.
func (r *replica) isRemoved() bool {
	id, _ := r.memberAt(r.id % places)
	return id != r.id && r.applied > r.id/places
}

func (r *replica) TransferLeadership(request node.Request) {
	r.Lock()
	defer r.Unlock()
	id, isVoter := r.memberAt(r.placeOf(request.Text("node_id")))
	switch {
	case r.raft.BasicStatus().RaftState != raft.StateLeader:
		request.Refuse(errors.New("not the leader"))
	case !isVoter:
		request.Answer("text", "it is no voter")
	default:
		r.raft.TransferLeader(id)
		r.wake()
		request.Answer()
	}
}
