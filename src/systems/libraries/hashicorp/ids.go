//go:build ids

package main

import "github.com/hashicorp/raft"

// The library refuses votes to servers that it knows to be no voters, and learns from the header who asks.
func headerOf(sender []byte) raft.RPCHeader {
	return raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: sender, Addr: sender}
}
