//go:build prevote

package main

import (
	"assay/node"
	"github.com/hashicorp/raft"
)

// RequestPreVote makes the library ask for pre-votes, as it does over its own transport.
func (t *transport) RequestPreVote(_ raft.ServerID, target raft.ServerAddress, request *raft.RequestPreVoteRequest, response *raft.RequestPreVoteResponse) error {
	m, err := t.await(t.send(target, "request_vote", "term", request.Term, "pre_vote", true, "last_log_index", request.LastLogIndex,
		"last_log_term", request.LastLogTerm))
	if err == nil {
		*response = raft.RequestPreVoteResponse{RPCHeader: header, Term: m.Number("term"), Granted: m.Is("vote_granted")}
	}
	return err
}

const hasPreVote = true

func preVoteOf(header raft.RPCHeader, m node.Message) any {
	return &raft.RequestPreVoteRequest{RPCHeader: header, Term: m.Number("term"), LastLogIndex: m.Number("last_log_index"), LastLogTerm: m.Number("last_log_term")}
}

func preVoteAnswer(response any) []any {
	if r, isPreVote := response.(*raft.RequestPreVoteResponse); isPreVote {
		return []any{"term", r.Term, "pre_vote", true, "vote_granted", r.Granted}
	}
	return nil
}
