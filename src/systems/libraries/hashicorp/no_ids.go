//go:build !ids

package main

import "github.com/hashicorp/raft"

func headerOf([]byte) raft.RPCHeader { return header }
