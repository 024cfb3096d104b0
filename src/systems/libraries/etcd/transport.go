package main

import (
	"assay/node"
	"go.etcd.io/etcd/raft/raftpb"
)

// send passes a message on as the library encodes it. The other fields repeat it for Assay's check.
func (r *replica) send(m raftpb.Message) {
	data, err := m.Marshal()
	node.Must(err)
	send := func(kind string, fields ...any) { node.Send(r.nameOf(m.To), kind, append(fields, "data", data)...) }
	switch m.Type {
	case raftpb.MsgVote, raftpb.MsgPreVote:
		send("request_vote", "term", m.Term, "pre_vote", m.Type == raftpb.MsgPreVote, "last_log_index", m.Index, "last_log_term", m.LogTerm)
	case raftpb.MsgVoteResp, raftpb.MsgPreVoteResp:
		send("request_vote_res", "term", m.Term, "pre_vote", m.Type == raftpb.MsgPreVoteResp, "vote_granted", !m.Reject)
	case raftpb.MsgApp, raftpb.MsgHeartbeat:
		entries := make([]node.Entry, len(m.Entries))
		for i, entry := range m.Entries {
			entries[i] = node.Entry{Term: entry.Term, Kind: uint64(entry.Type)}
			if entry.Type == raftpb.EntryNormal {
				entries[i].Command = entry.Data
			}
		}
		send("append_entries", "term", m.Term, "prev_log_index", m.Index, "prev_log_term", m.LogTerm, "entries", entries, "leader_commit", m.Commit)
	case raftpb.MsgAppResp:
		send("append_entries_res", "term", m.Term, "success", !m.Reject, "match_index", m.Index)
	case raftpb.MsgSnap:
		send("install_snapshot", "term", m.Term)
	case raftpb.MsgProp:
		send("propose", "msg_id", node.NextID())
	default:
		send(m.Type.String())
	}
}

func (r *replica) Receive(_ string, message node.Message) {
	r.Lock()
	defer r.Unlock()
	var m raftpb.Message
	node.Must(m.Unmarshal(message.Bytes("data")))
	// A message may be for the server that this one has replaced. A duplicate of a proposal would be executed twice.
	if m.To != r.id || r.forwarded[message.Number("msg_id")] {
		return
	}
	if m.Type == raftpb.MsgProp {
		r.forwarded[message.Number("msg_id")] = true
	}
	// An error means that the library has dropped the message.
	_ = r.raft.Step(m)
	r.wake()
}
