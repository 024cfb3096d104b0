package main

import (
	"fmt"
	"math/rand"
	"os"
	"sync"
	"time"

	"assay/node"
	"github.com/hashicorp/raft"
)

func (r *replica) Maintain(request node.Request) {
	s := r.current.Load()
	go func() {
		var err error
		if request.Text("action") == "reload" {
			err = reload(s.Raft)
		} else {
			err = s.Snapshot().Error()
		}
		if err != nil {
			request.GiveUp(err)
		} else {
			request.Answer()
		}
	}()
}

func (r *replica) Shutdown() { node.Must(r.current.Load().Shutdown().Error()) }

// doChores makes an operator's calls, every few election timeouts. Those of a round overlap, which the library allows.
func (r *replica) doChores() {
	for {
		time.Sleep(time.Duration((1 + 6*rand.Float64()) * float64(electionTimeout())))
		s := r.current.Load()
		chores := []func(){
			// A failure is only logged, as that of any snapshot.
			func() { s.Snapshot().Error() },
			func() { reload(s.Raft) },
		}
		// Leaders go on, because each Shutdown of one would look like a needless election.
		if options.Chores == "restarts" && s.State() != raft.Leader {
			chores = append(chores, func() { r.restart(s) })
		}
		chosen := rand.Perm(len(chores))[:1+rand.Intn(len(chores))]
		done := make(chan struct{})
		for _, i := range chosen {
			chore := chores[i]
			time.AfterFunc(time.Duration(rand.Int63n(int64(2*copyTime))), func() {
				chore()
				done <- struct{}{}
			})
		}
		for range chosen {
			<-done
		}
	}
}

// restart shuts the library down, and starts it again on the same stores.
func (r *replica) restart(s *server) {
	fmt.Fprintln(os.Stderr, "node: calling Shutdown")
	s.Shutdown().Error()
	heartbeats.Lock()
	defer heartbeats.Unlock()
	fmt.Fprintln(os.Stderr, "node: Shutdown has returned")
	r.startServer(s.commitIndex())
}

// heartbeats is read-locked while one is handled. Shutdown does not wait for them, and they may write to the store.
var heartbeats sync.RWMutex

func tracked(handler func(raft.RPC)) func(raft.RPC) {
	return func(rpc raft.RPC) {
		heartbeats.RLock()
		defer heartbeats.RUnlock()
		handler(rpc)
	}
}
