//go:build !prevote

package main

import (
	"assay/node"
	"github.com/hashicorp/raft"
)

// These compile to nothing. A variable in their place changes the course of stored runs.
const hasPreVote = false

func preVoteOf(raft.RPCHeader, node.Message) any { return nil }
func preVoteAnswer(any) []any                    { return nil }
