package main

import (
	"errors"
	"fmt"
	"math/rand"
	"slices"
	"strconv"

	raft "assay/etcd-raft/values"
	raftpb "assay/etcd-raft/values"
	"assay/node"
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

func idsOf(members raftpb.ConfState) []uint64 {
	return append(append(slices.Clone(members.Voters), members.VotersOutgoing...), members.Learners...)
}

func (r *replica) memberAt(place uint64) uint64 {
	for _, id := range idsOf(r.members) {
		if id%places == place {
			return id
		}
	}
	return raft.None
}

func (r *replica) isVoter(id uint64) bool {
	return slices.Contains(r.members.Voters, id) || slices.Contains(r.members.VotersOutgoing, id)
}

func (r *replica) isJoint() bool { return len(r.members.VotersOutgoing) > 0 }

// isRemoved tells whether this server has applied its own removal. It still votes, because others may not know yet.
func (r *replica) isRemoved() bool { return r.memberAt(r.id%places) != r.id && r.applied > r.id/places }

func (r *replica) leads() bool { return r.raft.BasicStatus().RaftState == raft.StateLeader }

// leadsWithoutVote is possible without StepDownOnRemoval. The node must then end that leadership itself.
func (r *replica) leadsWithoutVote() bool { return r.leads() && !r.isVoter(r.id) }

func (r *replica) handOverIfNoVoter() {
	if voters := r.members.Voters; r.leadsWithoutVote() {
		r.raft.TransferLeader(voters[rand.Intn(len(voters))])
	}
}

var changeTypes = map[string]raftpb.ConfChangeType{
	"remove": raftpb.ConfChangeRemoveNode, "add": raftpb.ConfChangeAddLearnerNode,
	"promote": raftpb.ConfChangeAddNode, "demote": raftpb.ConfChangeAddLearnerNode,
}

func (r *replica) ChangeMembership(request node.Request) {
	r.Lock()
	defer r.Unlock()
	name, place := request.Text("change"), r.placeOf(request.Text("node_id"))
	id := r.memberAt(place)
	switch {
	case !r.leads():
		request.Refuse(errors.New("not the leader"))
	case !r.isJoint():
		r.propose(request, func(requestID uint64) error {
			r.proposedChanges = append(r.proposedChanges, requestID)
			context := node.Record{}.WithNumber(requestID).WithBytes([]byte(name))
			single := raftpb.ConfChangeSingle{Type: changeTypes[name], NodeID: place}
			change := raftpb.ConfChangeV2{Changes: []raftpb.ConfChangeSingle{single}, Context: context}
			switch {
			case request.Is("stays_joint"):
				change.Transition = raftpb.ConfChangeTransitionJointExplicit
			case options.Changes == "joint":
				change.Transition = raftpb.ConfChangeTransitionJointImplicit
			case options.Changes == "v1":
				return r.raft.ProposeConfChange(raftpb.ConfChange{Type: single.Type, NodeID: place, Context: context})
			}
			return r.raft.ProposeConfChange(change)
		})
	case r.members.AutoLeave:
		request.Refuse(errors.New("the library has not left the joint configuration yet"))
	case request.Is("stays_joint") && r.isVoter(id) && !slices.Contains(r.members.Voters, id):
		request.Answer()
	default:
		// If the library drops this proposal, the next try makes another.
		_ = r.raft.ProposeConfChange(raftpb.ConfChangeV2{})
		r.work.Signal()
		request.Refuse(errors.New("the joint configuration must end first"))
	}
}

func changeOf(entry raftpb.Entry) (change raftpb.ConfChangeV2) {
	if entry.Type == raftpb.EntryConfChange {
		var old raftpb.ConfChange
		node.Must(old.Unmarshal(entry.Data))
		return old.AsV2()
	}
	node.Must(change.Unmarshal(entry.Data))
	return change
}

// contextOf reads what ChangeMembership has put into a change.
func contextOf(change raftpb.ConfChangeV2) (requestID uint64, name string) {
	context := node.Record(change.Context)
	return context.Number(), string(context.Bytes())
}

// requireRecentVoters ends the process if this server leads while its own log has unapplied changes of two different
// voters. Its majorities then need not overlap with those of other servers (Raft thesis §4.1). The messages do not show that.
func (r *replica) requireRecentVoters() {
	// Until the leader's term is on the disk, the stored log may still have entries that the library has replaced.
	if len(r.storage.changes) < 2 || !r.leads() || r.raft.BasicStatus().Term != r.storage.state.Term {
		return
	}
	var first *voterChange
	for _, entry := range r.storage.changes {
		change, changesVoters := voterChangeOf(entry)
		switch {
		case !changesVoters || entry.Index <= r.applied:
		case first == nil:
			first = &change
		case first.concernsAnotherServerThan(change):
			panic(fmt.Sprintf("the leader uses outdated voters: it has applied neither of their changes at %d and %d", first.index, change.index))
		}
	}
}

type voterChange struct {
	name         string
	place, index uint64
}

// concernsAnotherServerThan tells apart what can break the overlap. However often one server is changed, as by a repeated
// request, the voters differ by that server alone. But a server that is promoted in the place of a removed one is a new one.
func (c voterChange) concernsAnotherServerThan(later voterChange) bool {
	return c.place != later.place || c.name == "remove" && later.name == "promote"
}

func voterChangeOf(entry raftpb.Entry) (voterChange, bool) {
	change := changeOf(entry)
	if len(change.Changes) == 0 {
		return voterChange{}, false
	}
	_, name := contextOf(change)
	return voterChange{name, change.Changes[0].NodeID, entry.Index}, name != "add"
}

// answerDroppedChanges takes the entries of the next Ready. The library drops a change without an error while another
// is pending, and the operator would wait for a whole timeout.
func (r *replica) answerDroppedChanges(entries []raftpb.Entry) {
	for _, id := range r.proposedChanges {
		isProposed := func(entry raftpb.Entry) bool {
			if entry.Type == raftpb.EntryNormal || len(changeOf(entry).Changes) == 0 {
				return false
			}
			requestID, _ := contextOf(changeOf(entry))
			return requestID == id
		}
		if !slices.ContainsFunc(entries, isProposed) {
			r.answer(id, func(request node.Request) { request.GiveUp(errors.New("the library has dropped the change")) })
		}
	}
	r.proposedChanges = nil
}

func (r *replica) applyChange(entry raftpb.Entry) {
	// A server that forgot this commit in a crash might wait for the vote of one that is gone.
	r.storage.syncCommit(entry.Index)
	change := changeOf(entry)
	if len(change.Changes) == 0 {
		r.members = *r.raft.ApplyConfChange(change)
	} else {
		requestID, name := contextOf(change)
		id, isNeeded, refusal := r.decide(name, change.Changes[0].NodeID, entry.Index)
		if isNeeded {
			change.Changes[0].NodeID = id
			r.members = *r.raft.ApplyConfChange(change)
		}
		r.afterJoint = append(r.afterJoint, func() {
			r.answer(requestID, func(request node.Request) { r.report(request, id, refusal) })
		})
	}
	if !r.isJoint() || !r.members.AutoLeave {
		for _, answer := range r.afterJoint {
			answer()
		}
		r.afterJoint = nil
	}
}

// decide says what a change means when it is applied, as etcd does: only now are the members known for certain.
func (r *replica) decide(name string, place, index uint64) (id uint64, isNeeded bool, refusal error) {
	id = r.memberAt(place)
	switch {
	case name == "add" && id == raft.None:
		return index*places + place, true, nil
	case name == "add", name == "remove" && id == raft.None:
		return id, false, nil
	case id == raft.None:
		return id, false, errors.New("it is no member")
	case name == "promote":
		return id, !r.isVoter(id), nil
	case r.isVoter(id) && len(r.members.Voters) == 1:
		return id, false, errors.New("it is the last voter")
	}
	return id, name == "remove" || r.isVoter(id), nil
}

func (r *replica) report(request node.Request, id uint64, refusal error) {
	switch {
	case refusal != nil:
		request.Refuse(refusal)
	case r.isRemoved() && len(r.members.Voters) == 1:
		// Until the last voter learns of the commit, it needs this server's vote (raft/doc.go).
		request.GiveUp(errors.New("the last voter must confirm this"))
	default:
		request.Answer("id", strconv.FormatUint(id, 10))
	}
}

func (r *replica) TransferLeadership(request node.Request) {
	r.Lock()
	defer r.Unlock()
	switch id := r.memberAt(r.placeOf(request.Text("node_id"))); {
	case !r.leads():
		request.Refuse(errors.New("not the leader"))
	case !r.isVoter(id):
		request.Answer("text", "it is no voter")
	default:
		r.raft.TransferLeader(id)
		r.work.Signal()
		request.Answer()
	}
}
