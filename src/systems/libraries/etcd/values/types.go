// Package values gives the library from version 3.7 on, whose messages are pointers with optional fields, the interface of the
// earlier versions. It takes the place of both raft and raftpb, has only what the node uses, and only converts.
package values

import (
	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

type (
	ConfChangeType = pb.ConfChangeType
	SnapshotStatus = raft.SnapshotStatus
	DefaultLogger  = raft.DefaultLogger
	ReadState      = raft.ReadState
	StateType      = raft.StateType
)

const (
	None               = raft.None
	ReadOnlyLeaseBased = raft.ReadOnlyLeaseBased

	SnapshotFinish, SnapshotFailure     = raft.SnapshotFinish, raft.SnapshotFailure
	LocalAppendThread, LocalApplyThread = raft.LocalAppendThread, raft.LocalApplyThread

	StateFollower, StatePreCandidate = raft.StateFollower, raft.StatePreCandidate
	StateCandidate, StateLeader      = raft.StateCandidate, raft.StateLeader

	EntryNormal, EntryConfChange = pb.EntryNormal, pb.EntryConfChange

	ConfChangeAddNode, ConfChangeRemoveNode = pb.ConfChangeAddNode, pb.ConfChangeRemoveNode
	ConfChangeAddLearnerNode                = pb.ConfChangeAddLearnerNode
	ConfChangeTransitionJointExplicit       = pb.ConfChangeTransitionJointExplicit
	ConfChangeTransitionJointImplicit       = pb.ConfChangeTransitionJointImplicit

	MsgVote, MsgVoteResp, MsgPreVote, MsgPreVoteResp = pb.MsgVote, pb.MsgVoteResp, pb.MsgPreVote, pb.MsgPreVoteResp
	MsgApp, MsgAppResp, MsgHeartbeat                 = pb.MsgApp, pb.MsgAppResp, pb.MsgHeartbeat
	MsgSnap, MsgProp, MsgReadIndex                   = pb.MsgSnap, pb.MsgProp, pb.MsgReadIndex
)

var ErrProposalDropped = raft.ErrProposalDropped

func unmarshal[Value any, Message proto.Message](data []byte, into *Value, message Message, convert func(Message) Value) error {
	err := proto.Unmarshal(data, message)
	*into = convert(message)
	return err
}

func each[From, To any](all []From, convert func(From) To) (converted []To) {
	for _, one := range all {
		converted = append(converted, convert(one))
	}
	return converted
}

type Entry struct {
	Term, Index uint64
	Type        pb.EntryType
	Data        []byte
}

func entryOf(e *pb.Entry) Entry { return Entry{e.GetTerm(), e.GetIndex(), e.GetType(), e.GetData()} }
func (e Entry) pointer() *pb.Entry {
	return &pb.Entry{Term: &e.Term, Index: &e.Index, Type: &e.Type, Data: e.Data}
}
func (e Entry) Marshal() ([]byte, error)     { return proto.Marshal(e.pointer()) }
func (e *Entry) Unmarshal(data []byte) error { return unmarshal(data, e, &pb.Entry{}, entryOf) }

type HardState struct{ Term, Vote, Commit uint64 }

func hardStateOf(s *pb.HardState) HardState {
	return HardState{s.GetTerm(), s.GetVote(), s.GetCommit()}
}
func (s HardState) pointer() *pb.HardState {
	return &pb.HardState{Term: &s.Term, Vote: &s.Vote, Commit: &s.Commit}
}
func (s HardState) Marshal() ([]byte, error) { return proto.Marshal(s.pointer()) }
func (s *HardState) Unmarshal(data []byte) error {
	return unmarshal(data, s, &pb.HardState{}, hardStateOf)
}
func IsEmptyHardState(s HardState) bool { return s == HardState{} }

type ConfState struct {
	Voters, Learners, VotersOutgoing, LearnersNext []uint64
	AutoLeave                                      bool
}

func confStateOf(s *pb.ConfState) ConfState {
	return ConfState{s.GetVoters(), s.GetLearners(), s.GetVotersOutgoing(), s.GetLearnersNext(), s.GetAutoLeave()}
}
func (s ConfState) pointer() *pb.ConfState {
	return &pb.ConfState{Voters: s.Voters, Learners: s.Learners, VotersOutgoing: s.VotersOutgoing, LearnersNext: s.LearnersNext, AutoLeave: &s.AutoLeave}
}

type anyChange interface{ pointer() pb.ConfChangeI }

type ConfChange struct {
	Type    ConfChangeType
	NodeID  uint64
	Context []byte
}

func confChangeOf(c *pb.ConfChange) ConfChange {
	return ConfChange{c.GetType(), c.GetNodeId(), c.GetContext()}
}
func (c ConfChange) pointer() pb.ConfChangeI {
	return &pb.ConfChange{Type: &c.Type, NodeId: &c.NodeID, Context: c.Context}
}
func (c ConfChange) AsV2() ConfChangeV2 { return confChangeV2Of(c.pointer().AsV2()) }
func (c *ConfChange) Unmarshal(data []byte) error {
	return unmarshal(data, c, &pb.ConfChange{}, confChangeOf)
}

type ConfChangeSingle struct {
	Type   ConfChangeType
	NodeID uint64
}

func singleOf(c *pb.ConfChangeSingle) ConfChangeSingle {
	return ConfChangeSingle{c.GetType(), c.GetNodeId()}
}
func (c ConfChangeSingle) pointer() *pb.ConfChangeSingle {
	return &pb.ConfChangeSingle{Type: &c.Type, NodeId: &c.NodeID}
}

type ConfChangeV2 struct {
	Transition pb.ConfChangeTransition
	Changes    []ConfChangeSingle
	Context    []byte
}

func confChangeV2Of(c *pb.ConfChangeV2) ConfChangeV2 {
	return ConfChangeV2{c.GetTransition(), each(c.GetChanges(), singleOf), c.GetContext()}
}
func (c ConfChangeV2) pointer() pb.ConfChangeI {
	change := &pb.ConfChangeV2{Changes: each(c.Changes, ConfChangeSingle.pointer), Context: c.Context}
	if c.Transition != pb.ConfChangeTransitionAuto {
		change.Transition = &c.Transition
	}
	return change
}
func (c *ConfChangeV2) Unmarshal(data []byte) error {
	return unmarshal(data, c, &pb.ConfChangeV2{}, confChangeV2Of)
}

type SnapshotMetadata struct {
	Index, Term uint64
	ConfState   ConfState
}

type Snapshot struct {
	Data     []byte
	Metadata SnapshotMetadata
}

func snapshotOf(s *pb.Snapshot) Snapshot {
	m := s.GetMetadata()
	return Snapshot{s.GetData(), SnapshotMetadata{m.GetIndex(), m.GetTerm(), confStateOf(m.GetConfState())}}
}

func (s Snapshot) pointer() *pb.Snapshot {
	m := s.Metadata
	return &pb.Snapshot{Data: s.Data, Metadata: &pb.SnapshotMetadata{Index: &m.Index, Term: &m.Term, ConfState: m.ConfState.pointer()}}
}
func (s Snapshot) Marshal() ([]byte, error) { return proto.Marshal(s.pointer()) }
func (s *Snapshot) Unmarshal(data []byte) error {
	return unmarshal(data, s, &pb.Snapshot{}, snapshotOf)
}
func IsEmptySnap(s Snapshot) bool { return s.Metadata.Index == 0 }

// Message is only read. It travels as the library has made it.
type Message struct {
	Type                                   pb.MessageType
	To, Term, LogTerm, Index, Commit, Vote uint64
	Reject                                 bool
	Entries                                []Entry
	Responses                              []Message
	Snapshot                               *Snapshot
	whole                                  *pb.Message
}

func messageOf(m *pb.Message) Message {
	message := Message{m.GetType(), m.GetTo(), m.GetTerm(), m.GetLogTerm(), m.GetIndex(), m.GetCommit(), m.GetVote(), m.GetReject(),
		each(m.GetEntries(), entryOf), each(m.GetResponses(), messageOf), nil, m}
	if m.GetSnapshot() != nil {
		snapshot := snapshotOf(m.GetSnapshot())
		message.Snapshot = &snapshot
	}
	return message
}
func (m Message) Marshal() ([]byte, error)     { return proto.Marshal(m.whole) }
func (m *Message) Unmarshal(data []byte) error { return unmarshal(data, m, &pb.Message{}, messageOf) }
