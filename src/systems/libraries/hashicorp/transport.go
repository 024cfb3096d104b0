package main

import (
	"bytes"
	"errors"
	"io"
	"sync"
	"sync/atomic"
	"time"

	"assay/node"
	"github.com/hashicorp/raft"
)

// transport promises what the library's own does over TCP: a request arrives at most once, those of a pipeline arrive in
// order, and heartbeats bypass the library's main loop.
type transport struct {
	address     string
	disk        *storage
	rpcs        chan raft.RPC
	onHeartbeat atomic.Value
	// calls has a channel for each answer that is due, by id.
	calls sync.Map
	// The lock guards requests.
	lock     sync.Mutex
	requests map[uint64]*incoming
}

// incoming is a request that has arrived, or that its successor in a pipeline waits for.
type incoming struct {
	hasArrived, isAnswered bool
	serveNext              func()
}

func newTransport(address string, disk *storage) *transport {
	return &transport{
		address:  address,
		disk:     disk,
		rpcs:     make(chan raft.RPC),
		requests: map[uint64]*incoming{},
	}
}

var header = raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax}

func (t *transport) Consumer() <-chan raft.RPC                 { return t.rpcs }
func (t *transport) LocalAddr() raft.ServerAddress             { return raft.ServerAddress(t.address) }
func (t *transport) DecodePeer(peer []byte) raft.ServerAddress { return raft.ServerAddress(peer) }
func (t *transport) SetHeartbeatHandler(handler func(raft.RPC)) {
	t.onHeartbeat.Store(tracked(handler))
}
func (t *transport) EncodePeer(_ raft.ServerID, address raft.ServerAddress) []byte {
	return []byte(address)
}

// A call is a request that was sent.
type call struct {
	id     uint64
	answer chan node.Message
}

func (t *transport) send(target raft.ServerAddress, kind string, fields ...any) call {
	c := call{node.NextID(), make(chan node.Message, 1)}
	t.calls.Store(c.id, c.answer)
	node.Send(nameOf(target), kind, append(fields, "msg_id", c.id, "sender", t.address, "node_id", string(target))...)
	return c
}

func (t *transport) await(c call) (node.Message, error) {
	defer t.calls.Delete(c.id)
	timeout := time.NewTimer(electionTimeout())
	defer timeout.Stop()
	select {
	case answer := <-c.answer:
		if answer.Text("text") != "" {
			return nil, errors.New(answer.Text("text"))
		}
		return answer, nil
	case <-timeout.C:
		return nil, errors.New("timeout")
	}
}

func (t *transport) sendEntries(target raft.ServerAddress, request *raft.AppendEntriesRequest, after uint64) call {
	entries := make([]node.Entry, len(request.Entries))
	for i, log := range request.Entries {
		entries[i] = node.Entry{Term: log.Term, Kind: uint64(log.Type), Data: log.Data}
		if log.Type == raft.LogCommand {
			entries[i].Command, entries[i].Data = log.Data, nil
		}
	}
	disk := t.disk.durable()
	return t.send(target, "append_entries", "term", request.Term, "prev_log_index", request.PrevLogEntry,
		"prev_log_term", request.PrevLogTerm, "entries", entries, "leader_commit", request.LeaderCommitIndex, "after", after,
		"durable_term", disk.Term, "durable_index", disk.LastIndex)
}

func (t *transport) awaitEntries(c call, response *raft.AppendEntriesResponse) error {
	m, err := t.await(c)
	if err == nil {
		*response = raft.AppendEntriesResponse{RPCHeader: header, Term: m.Number("term"), LastLog: m.Number("hint"), Success: m.Is("success"), NoRetryBackoff: m.Is("conflict")}
	}
	return err
}

func (t *transport) AppendEntries(_ raft.ServerID, target raft.ServerAddress, request *raft.AppendEntriesRequest, response *raft.AppendEntriesResponse) error {
	return t.awaitEntries(t.sendEntries(target, request, 0), response)
}

func (t *transport) RequestVote(_ raft.ServerID, target raft.ServerAddress, request *raft.RequestVoteRequest, response *raft.RequestVoteResponse) error {
	m, err := t.await(t.send(target, "request_vote", "term", request.Term, "last_log_index", request.LastLogIndex,
		"last_log_term", request.LastLogTerm, "transfer", request.LeadershipTransfer))
	if err == nil {
		*response = raft.RequestVoteResponse{RPCHeader: header, Term: m.Number("term"), Granted: m.Is("vote_granted")}
	}
	return err
}

func (t *transport) InstallSnapshot(_ raft.ServerID, target raft.ServerAddress, request *raft.InstallSnapshotRequest, response *raft.InstallSnapshotResponse, source io.Reader) error {
	state, err := io.ReadAll(source)
	if err != nil {
		return err
	}
	data := node.Record{}.WithNumber(request.ConfigurationIndex).WithBytes(request.Configuration).WithNumber(uint64(request.Size)).WithBytes(state)
	m, err := t.await(t.send(target, "install_snapshot", "term", request.Term, "last_log_index", request.LastLogIndex,
		"last_log_term", request.LastLogTerm, "data", []byte(data)))
	if err == nil {
		*response = raft.InstallSnapshotResponse{RPCHeader: header, Term: m.Number("term"), Success: m.Is("success")}
	}
	return err
}

func (t *transport) TimeoutNow(_ raft.ServerID, target raft.ServerAddress, _ *raft.TimeoutNowRequest, _ *raft.TimeoutNowResponse) error {
	_, err := t.await(t.send(target, "timeout_now"))
	return err
}

func (t *transport) Receive(from string, m node.Message) {
	if id := m.Number("in_reply_to"); id != 0 {
		if answer, isOpen := t.calls.LoadAndDelete(id); isOpen {
			answer.(chan node.Message) <- m
		}
		return
	}
	t.lock.Lock()
	defer t.lock.Unlock()
	request := t.request(m.Number("msg_id"))
	// Drop duplicates, and messages for the server that this one replaced, which had a different address.
	if request.hasArrived || m.Text("node_id") != t.address {
		return
	}
	request.hasArrived = true
	serve := func() {
		t.serve(from, m)
		t.lock.Lock()
		defer t.lock.Unlock()
		request.isAnswered = true
		if request.serveNext != nil {
			go request.serveNext()
			request.serveNext = nil
		}
	}
	// A request of a pipeline names the one before it.
	if after := m.Number("after"); after == 0 || t.request(after).isAnswered {
		go serve()
	} else {
		t.request(after).serveNext = serve
	}
}

func (t *transport) request(id uint64) *incoming {
	if t.requests[id] == nil {
		t.requests[id] = &incoming{}
	}
	return t.requests[id]
}

func (t *transport) serve(from string, m node.Message) {
	responses := make(chan raft.RPCResponse, 1)
	rpc := rpcOf(m)
	rpc.RespChan = responses
	failedBefore := failedWrites.Load()
	request, isAppend := rpc.Command.(*raft.AppendEntriesRequest)
	isHeartbeat := isAppend && request.PrevLogEntry == 0 && len(request.Entries) == 0 && request.LeaderCommitIndex == 0
	if isHeartbeat && options.FastHeartbeats {
		t.onHeartbeat.Load().(func(raft.RPC))(rpc)
	} else {
		t.rpcs <- rpc
	}
	kind := m.Type() + "_res"
	answer := func(fields ...any) { node.Send(from, kind, append(fields, "in_reply_to", m.Number("msg_id"))...) }
	response := <-responses
	if response.Error != nil {
		node.Send(from, "error", "in_reply_to", m.Number("msg_id"), "text", response.Error.Error())
		return
	}
	switch r := response.Response.(type) {
	case *raft.AppendEntriesResponse:
		// Raft's specification knows no rejection because of a failed write, so Assay must not read this as one.
		if !r.Success && failedWrites.Load() != failedBefore {
			kind = "error"
		}
		answer("term", r.Term, "success", r.Success, "hint", r.LastLog, "conflict", r.NoRetryBackoff)
	case *raft.RequestVoteResponse:
		answer("term", r.Term, "vote_granted", r.Granted)
	case *raft.InstallSnapshotResponse:
		answer("term", r.Term, "success", r.Success)
	default:
		answer(preVoteAnswer(r)...)
	}
}

func rpcOf(m node.Message) raft.RPC {
	sender := []byte(m.Text("sender"))
	header := headerOf(sender)
	switch m.Type() {
	case "append_entries":
		request := &raft.AppendEntriesRequest{RPCHeader: header, Term: m.Number("term"), Leader: sender, PrevLogEntry: m.Number("prev_log_index"),
			PrevLogTerm: m.Number("prev_log_term"), LeaderCommitIndex: m.Number("leader_commit")}
		for i, entry := range m.Entries() {
			log := raft.Log{Index: request.PrevLogEntry + 1 + uint64(i), Term: entry.Term, Type: raft.LogType(entry.Kind), Data: append(entry.Data, entry.Command...)}
			request.Entries = append(request.Entries, &log)
		}
		return raft.RPC{Command: request}
	case "request_vote":
		if hasPreVote && m.Is("pre_vote") {
			return raft.RPC{Command: preVoteOf(header, m)}
		}
		return raft.RPC{Command: &raft.RequestVoteRequest{RPCHeader: header, Term: m.Number("term"), Candidate: sender,
			LastLogIndex: m.Number("last_log_index"), LastLogTerm: m.Number("last_log_term"), LeadershipTransfer: m.Is("transfer")}}
	case "install_snapshot":
		data := node.Record(m.Bytes("data"))
		request := &raft.InstallSnapshotRequest{RPCHeader: header, SnapshotVersion: raft.SnapshotVersionMax, Term: m.Number("term"), Leader: sender,
			LastLogIndex: m.Number("last_log_index"), LastLogTerm: m.Number("last_log_term"),
			ConfigurationIndex: data.Number(), Configuration: data.Bytes(), Size: int64(data.Number())}
		return raft.RPC{Command: request, Reader: bytes.NewReader(data.Bytes())}
	}
	return raft.RPC{Command: &raft.TimeoutNowRequest{RPCHeader: header}}
}
