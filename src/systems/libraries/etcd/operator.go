package main

import "assay/node"

// Maintain takes a snapshot as soon as the library allows one.
func (r *replica) Maintain(request node.Request) {
	r.Lock()
	defer r.Unlock()
	r.storage.isSnapshotWanted = true
	r.snapshotIfDue()
	request.Answer()
}

// Shutdown finishes what the library has handed out, and keeps the lock. A RawNode has no goroutine to stop.
func (r *replica) Shutdown() {
	r.Lock()
	r.appender.finish()
	r.applier.finish()
}
