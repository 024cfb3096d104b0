//go:build !prevote

package main

import (
	"assay/node"
	"github.com/hashicorp/raft"
)

// These compile to nothing. Using a variable instead would change how stored runs replay.
const hasPreVote = false

func preVoteOf(raft.RPCHeader, node.Message) any { return nil }
func preVoteAnswer(any) []any                    { return nil }
