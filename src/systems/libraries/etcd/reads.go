package main

import (
	"slices"

	raft "assay/etcd-raft/values"
	"assay/node"
)

// A read waits first for its index from ReadIndex, and then until that is applied.
type read struct {
	id, index uint64
	request   node.Message
	hasIndex  bool
	beganTick int
	// results has what the read would return in each state since it began.
	results []resultAt
}

type resultAt struct {
	applied uint64
	result  node.Result
}

// readElections is how many election timeouts a read waits for its index.
const readElections = 4

func (r *replica) beginRead(id uint64, request node.Message) {
	begun := &read{id: id, request: request, beganTick: r.ticks}
	r.noteResults(begun)
	r.reads = append(r.reads, begun)
	r.raft.ReadIndex(node.Record{}.WithNumber(id))
}

func (r *replica) noteResults(reads ...*read) {
	for _, read := range reads {
		read.results = append(read.results, resultAt{r.applied, r.store.Apply(read.request)})
	}
}

// retryReads asks again with the same context, because the library may lose a request without notice.
func (r *replica) retryReads() {
	r.reads = slices.DeleteFunc(r.reads, func(read *read) bool {
		age := r.ticks - read.beganTick
		if read.hasIndex {
			return false
		}
		if age > readElections*electionTicks() {
			delete(r.waiting, read.id)
			return true
		}
		if options.RetryReads && age%2 == 0 && !r.leadsWithoutVote() {
			r.raft.ReadIndex(node.Record{}.WithNumber(read.id))
		}
		return false
	})
}

func (r *replica) confirmReads(states []raft.ReadState) {
	for _, state := range states {
		context := node.Record(state.RequestCtx)
		id := context.Number()
		for _, read := range r.reads {
			if read.id == id && !read.hasIndex {
				read.index, read.hasIndex = state.Index, true
			}
		}
	}
	r.serveReads()
}

// serveReads answers from the oldest state that the index allows, as a store with versions may. The newest state would
// often hide an index that is too low.
func (r *replica) serveReads() {
	r.reads = slices.DeleteFunc(r.reads, func(read *read) bool {
		if !read.hasIndex || read.index > r.applied {
			return false
		}
		oldest := slices.IndexFunc(read.results, func(at resultAt) bool { return at.applied >= read.index })
		r.answer(read.id, read.results[oldest].result)
		return true
	})
}
