//go:build reload

package main

import (
	"math/rand"

	"assay/node"
	"github.com/hashicorp/raft"
)

// reload changes how often the server takes snapshots, and how much of its log it keeps.
func reload(r *raft.Raft) error {
	config := r.ReloadableConfig()
	config.SnapshotThreshold = 1 + uint64(rand.Int63n(2*int64(options.SnapshotEntries)))
	config.TrailingLogs = options.TrailingEntries * uint64(1+rand.Intn(3))
	node.Must(r.ReloadConfig(config))
	return nil
}
