//go:build ids

package main

import "github.com/hashicorp/raft"

// The library refuses votes to servers that it knows are not voters, and identifies the sender by the header.
func headerOf(sender []byte) raft.RPCHeader {
	return raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: sender, Addr: sender}
}
