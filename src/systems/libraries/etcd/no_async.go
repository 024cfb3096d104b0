//go:build !async

package main

import raftpb "assay/etcd-raft/values"

func (r *replica) dispatch([]raftpb.Message) { panic("this version has no AsyncStorageWrites") }
