package main

import (
	"math/rand"
	"strconv"
	"sync"
)

// mailboxes bring answers to the requests that wait for them.
type mailboxes[Answer any] struct{ byID sync.Map }

// open returns an id that no other server and no earlier process has used.
func (m *mailboxes[Answer]) open() (id string, answer chan Answer) {
	id, answer = strconv.FormatUint(rand.Uint64(), 36), make(chan Answer, 1)
	m.byID.Store(id, answer)
	return id, answer
}

func (m *mailboxes[Answer]) close(id string) { m.byID.Delete(id) }

func (m *mailboxes[Answer]) deliver(id string, answer Answer) {
	if box, isOpen := m.byID.LoadAndDelete(id); isOpen {
		box.(chan Answer) <- answer
	}
}

// progress is an index that goroutines can wait for.
type progress struct {
	moved *sync.Cond
	index uint64
}

func newProgress() *progress { return &progress{moved: sync.NewCond(&sync.Mutex{})} }

func (p *progress) advance(index uint64) {
	p.moved.L.Lock()
	defer p.moved.L.Unlock()
	p.index = index
	p.moved.Broadcast()
}

func (p *progress) await(index uint64) {
	p.moved.L.Lock()
	defer p.moved.L.Unlock()
	for p.index < index {
		p.moved.Wait()
	}
}

// offer drops the value if the queue is full.
func offer[Value any](queue chan<- Value, value Value) {
	select {
	case queue <- value:
	default:
	}
}
