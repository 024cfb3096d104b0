package main

import (
	"bytes"
	"io"
	"os"
	"sync"
	"sync/atomic"

	"assay/node"
	"github.com/hashicorp/raft"
)

// snapshotStore is the library's FileSnapshotStore. It pads each snapshot with zeros when it is read, as if the file were
// compressed. So only a transfer pays for a large snapshot.
type snapshotStore struct {
	raft.SnapshotStore
	// covered is the highest index of any snapshot that the library has completed or opened.
	covered atomic.Uint64
}

func openSnapshots() *snapshotStore {
	files, err := raft.NewFileSnapshotStore(".", options.RetainedSnapshots, os.Stderr)
	node.Must(err)
	// The library creates this folder without a sync, and a killed process may have left a snapshot's name unsynced.
	node.SyncFolder("snapshots")
	return &snapshotStore{SnapshotStore: files}
}

func (s *snapshotStore) cover(index uint64) {
	for old := s.covered.Load(); old < index && !s.covered.CompareAndSwap(old, index); old = s.covered.Load() {
	}
}

func (s *snapshotStore) Create(version raft.SnapshotVersion, index, term uint64, members raft.Configuration, membersIndex uint64, transport raft.Transport) (raft.SnapshotSink, error) {
	sink, err := s.SnapshotStore.Create(version, index, term, members, membersIndex, transport)
	if err != nil {
		return nil, err
	}
	return &snapshotSink{SnapshotSink: sink, store: s, index: index}, nil
}

var padding = sync.OnceValue(func() []byte { return make([]byte, options.SnapshotPadding) })

func (s *snapshotStore) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	meta, file, err := s.SnapshotStore.Open(id)
	if err != nil {
		return nil, nil, err
	}
	s.cover(meta.Index)
	meta.Size += int64(options.SnapshotPadding)
	return meta, struct {
		io.Reader
		io.Closer
	}{io.MultiReader(file, bytes.NewReader(padding())), file}, nil
}

// snapshotSink drops the padding, and tells its store when the snapshot is complete.
type snapshotSink struct {
	raft.SnapshotSink
	store *snapshotStore
	index uint64
}

func (s *snapshotSink) Write(data []byte) (int, error) {
	// The state is JSON, which has no zero byte.
	state, _, _ := bytes.Cut(data, []byte{0})
	if written, err := s.SnapshotSink.Write(state); err != nil {
		return written, err
	}
	return len(data), nil
}

func (s *snapshotSink) Close() error {
	err := s.SnapshotSink.Close()
	if err == nil {
		s.store.cover(s.index)
	}
	return err
}
