package values

import "go.etcd.io/raft/v3"

type MemoryStorage struct{ *raft.MemoryStorage }

func NewMemoryStorage() *MemoryStorage { return &MemoryStorage{raft.NewMemoryStorage()} }

func (s *MemoryStorage) inner() raft.Storage { return s.MemoryStorage }

func (s *MemoryStorage) Append(entries []Entry) error {
	return s.MemoryStorage.Append(each(entries, Entry.pointer))
}

func (s *MemoryStorage) SetHardState(state HardState) error {
	return s.MemoryStorage.SetHardState(state.pointer())
}

func (s *MemoryStorage) ApplySnapshot(snapshot Snapshot) error {
	return s.MemoryStorage.ApplySnapshot(snapshot.pointer())
}

func (s *MemoryStorage) Snapshot() (Snapshot, error) {
	snapshot, err := s.MemoryStorage.Snapshot()
	return snapshotOf(snapshot), err
}

func (s *MemoryStorage) CreateSnapshot(index uint64, members *ConfState, data []byte) (Snapshot, error) {
	snapshot, err := s.MemoryStorage.CreateSnapshot(index, members.pointer(), data)
	return snapshotOf(snapshot), err
}

type Config struct {
	ID, Applied                                                                            uint64
	MaxSizePerMsg, MaxCommittedSizePerReady, MaxUncommittedEntriesSize, MaxInflightBytes   uint64
	ElectionTick, HeartbeatTick, MaxInflightMsgs                                           int
	CheckQuorum, PreVote, DisableProposalForwarding, StepDownOnRemoval, AsyncStorageWrites bool
	ReadOnlyOption                                                                         raft.ReadOnlyOption
	Storage                                                                                interface{ inner() raft.Storage }
	Logger                                                                                 raft.Logger
}

type RawNode struct{ *raft.RawNode }

func NewRawNode(c *Config) (*RawNode, error) {
	node, err := raft.NewRawNode(&raft.Config{
		ID: c.ID, Applied: c.Applied, MaxSizePerMsg: c.MaxSizePerMsg, MaxCommittedSizePerReady: c.MaxCommittedSizePerReady,
		MaxUncommittedEntriesSize: c.MaxUncommittedEntriesSize, MaxInflightBytes: c.MaxInflightBytes,
		ElectionTick: c.ElectionTick, HeartbeatTick: c.HeartbeatTick, MaxInflightMsgs: c.MaxInflightMsgs,
		CheckQuorum: c.CheckQuorum, PreVote: c.PreVote, DisableProposalForwarding: c.DisableProposalForwarding,
		StepDownOnRemoval: c.StepDownOnRemoval, AsyncStorageWrites: c.AsyncStorageWrites,
		ReadOnlyOption: c.ReadOnlyOption, Storage: c.Storage.inner(), Logger: c.Logger,
	})
	return &RawNode{node}, err
}

type Ready struct {
	HardState                 HardState
	Snapshot                  Snapshot
	Entries, CommittedEntries []Entry
	Messages                  []Message
	ReadStates                []ReadState
	MustSync                  bool
	whole                     raft.Ready
}

func (n *RawNode) Ready() Ready {
	r := n.RawNode.Ready()
	return Ready{hardStateOf(r.HardState), snapshotOf(r.Snapshot), each(r.Entries, entryOf), each(r.CommittedEntries, entryOf),
		each(r.Messages, messageOf), r.ReadStates, r.MustSync, r}
}

func (n *RawNode) Advance(ready Ready)        { n.RawNode.Advance(ready.whole) }
func (n *RawNode) Step(message Message) error { return n.RawNode.Step(message.whole) }

func (n *RawNode) ProposeConfChange(change anyChange) error {
	return n.RawNode.ProposeConfChange(change.pointer())
}

func (n *RawNode) ApplyConfChange(change anyChange) *ConfState {
	members := confStateOf(n.RawNode.ApplyConfChange(change.pointer()))
	return &members
}

type BasicStatus struct {
	HardState
	raft.SoftState
	Applied uint64
}

func (n *RawNode) BasicStatus() BasicStatus {
	status := n.RawNode.BasicStatus()
	return BasicStatus{hardStateOf(status.HardState), status.SoftState, status.Applied}
}
