//go:build pointers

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
	DefaultLogger  = raft.DefaultLogger
	ReadState      = raft.ReadState
	StateType      = raft.StateType
)

const (
	None           = raft.None
	SnapshotFinish = raft.SnapshotFinish

	StateFollower, StatePreCandidate = raft.StateFollower, raft.StatePreCandidate
	StateCandidate, StateLeader      = raft.StateCandidate, raft.StateLeader

	EntryNormal, EntryConfChange = pb.EntryNormal, pb.EntryConfChange

	ConfChangeAddNode, ConfChangeRemoveNode = pb.ConfChangeAddNode, pb.ConfChangeRemoveNode
	ConfChangeAddLearnerNode                = pb.ConfChangeAddLearnerNode

	MsgVote, MsgVoteResp, MsgPreVote, MsgPreVoteResp = pb.MsgVote, pb.MsgVoteResp, pb.MsgPreVote, pb.MsgPreVoteResp
	MsgApp, MsgAppResp, MsgHeartbeat                 = pb.MsgApp, pb.MsgAppResp, pb.MsgHeartbeat
	MsgSnap, MsgProp                                 = pb.MsgSnap, pb.MsgProp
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

// ConfState has no joint configuration, for the node changes one member at a time.
type ConfState struct{ Voters, Learners []uint64 }

func confStateOf(s *pb.ConfState) ConfState { return ConfState{s.GetVoters(), s.GetLearners()} }
func (s ConfState) pointer() *pb.ConfState {
	return &pb.ConfState{Voters: s.Voters, Learners: s.Learners, AutoLeave: new(bool)}
}
func (s ConfState) Equivalent(other ConfState) error { return s.pointer().Equivalent(other.pointer()) }

type ConfChange struct {
	ID, NodeID uint64
	Type       ConfChangeType
}

func confChangeOf(c *pb.ConfChange) ConfChange {
	return ConfChange{c.GetId(), c.GetNodeId(), c.GetType()}
}
func (c ConfChange) pointer() *pb.ConfChange {
	return &pb.ConfChange{Id: &c.ID, NodeId: &c.NodeID, Type: &c.Type}
}
func (c *ConfChange) Unmarshal(data []byte) error {
	return unmarshal(data, c, &pb.ConfChange{}, confChangeOf)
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
	Type                             pb.MessageType
	To, Term, LogTerm, Index, Commit uint64
	Reject                           bool
	Entries                          []Entry
	whole                            *pb.Message
}

func messageOf(m *pb.Message) Message {
	return Message{m.GetType(), m.GetTo(), m.GetTerm(), m.GetLogTerm(), m.GetIndex(), m.GetCommit(), m.GetReject(), each(m.GetEntries(), entryOf), m}
}
func (m Message) Marshal() ([]byte, error)     { return proto.Marshal(m.whole) }
func (m *Message) Unmarshal(data []byte) error { return unmarshal(data, m, &pb.Message{}, messageOf) }
