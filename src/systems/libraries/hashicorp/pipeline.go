package main

import (
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// A pipeline sends entries without waiting for answers. It is like one connection: after a lost message, nothing arrives.
type pipeline struct {
	transport  *transport
	target     raft.ServerAddress
	last       uint64
	open, done chan raft.AppendFuture
	closed     chan struct{}
	closing    sync.Once
}

// As in the library's own transport.
const pipelineLength = 128

func (t *transport) AppendEntriesPipeline(_ raft.ServerID, target raft.ServerAddress) (raft.AppendPipeline, error) {
	if !options.Pipeline {
		return nil, raft.ErrPipelineReplicationNotSupported
	}
	p := &pipeline{transport: t, target: target, closed: make(chan struct{})}
	p.open, p.done = make(chan raft.AppendFuture, pipelineLength), make(chan raft.AppendFuture, pipelineLength)
	go p.collect()
	return p, nil
}

func (p *pipeline) AppendEntries(request *raft.AppendEntriesRequest, response *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
	f := &future{call: p.transport.sendEntries(p.target, request, p.last), start: time.Now(), request: request, response: response, done: make(chan struct{})}
	p.last = f.id
	select {
	case p.open <- f:
		return f, nil
	case <-p.closed:
		return nil, raft.ErrPipelineShutdown
	}
}

func (p *pipeline) collect() {
	var broken error
	for {
		select {
		case next := <-p.open:
			f := next.(*future)
			if broken == nil {
				broken = p.transport.awaitEntries(f.call, f.response)
			}
			f.err = broken
			close(f.done)
			select {
			case p.done <- f:
			case <-p.closed:
			}
		case <-p.closed:
			return
		}
	}
}

func (p *pipeline) Consumer() <-chan raft.AppendFuture { return p.done }

func (p *pipeline) Close() error {
	p.closing.Do(func() { close(p.closed) })
	return nil
}

type future struct {
	call
	start    time.Time
	request  *raft.AppendEntriesRequest
	response *raft.AppendEntriesResponse
	done     chan struct{}
	err      error
}

func (f *future) Start() time.Time                      { return f.start }
func (f *future) Request() *raft.AppendEntriesRequest   { return f.request }
func (f *future) Response() *raft.AppendEntriesResponse { return f.response }

func (f *future) Error() error {
	<-f.done
	return f.err
}
