// A key-value store on Raft, with its own transport and journal. It records its steps for Assay: see trace.go.
package main

import (
	"encoding/json"
	"flag"
	"net"
	"net/http"
	"strings"
	"time"
)

const peerPort = ":7000"

type envelope struct {
	From    string
	Message message
}

func main() {
	id := flag.String("id", "", "this node's host name")
	nodes := flag.String("nodes", "", "the host names of all nodes, with commas")
	data := flag.String("data", ".", "the folder for the journal")
	bug := flag.String("bug", "none", "stale-candidate: vote without comparing the logs")
	flag.Parse()

	queues := map[string]chan envelope{}
	n := &node{
		id: *id, bug: *bug, journal: openJournal(*data), role: "follower", log: []entry{},
		next: map[string]int{}, match: map[string]int{}, store: map[string]any{}, waiting: map[int]chan any{},
	}
	n.post = func(to string, m message) {
		select {
		case queues[to] <- envelope{*id, m}:
		default:
		}
	}
	for _, peer := range strings.Split(*nodes, ",") {
		if peer != *id {
			n.peers, queues[peer] = append(n.peers, peer), make(chan envelope, 64)
			go deliver(peer, queues[peer])
		}
	}
	n.start()
	go listen(n)
	go func() {
		for range time.Tick(20 * time.Millisecond) {
			locked(n, n.tick)
		}
	}()
	http.HandleFunc("/execute", func(w http.ResponseWriter, r *http.Request) { execute(n, w, r) })
	http.HandleFunc("/status", func(w http.ResponseWriter, _ *http.Request) {
		var status map[string]any
		locked(n, func() { status = map[string]any{"role": n.role, "leader": n.leader} })
		reply(w, status)
	})
	check(http.ListenAndServe(":8080", nil))
}

func execute(n *node, w http.ResponseWriter, r *http.Request) {
	var c command
	if json.NewDecoder(r.Body).Decode(&c) != nil {
		w.WriteHeader(http.StatusBadRequest)
		return
	}
	var answer chan any
	locked(n, func() {
		if n.role == "leader" {
			answer = make(chan any, 1)
			n.waiting[n.propose(&c)] = answer
		}
	})
	if answer == nil {
		w.WriteHeader(http.StatusMisdirectedRequest)
		return
	}
	select {
	case value := <-answer:
		reply(w, value)
	case <-time.After(time.Second):
		w.WriteHeader(http.StatusGatewayTimeout)
	}
}

func reply(w http.ResponseWriter, value any) {
	w.Header().Set("Content-Type", "application/json")
	json.NewEncoder(w).Encode(value)
}

// deliver sends each message at most once. A connection lasts a second, so that none stalls for long after a partition.
func deliver(peer string, queue chan envelope) {
	var connection net.Conn
	var until time.Time
	for e := range queue {
		if connection != nil && time.Now().After(until) {
			connection.Close()
			connection = nil
		}
		if connection == nil {
			var err error
			if connection, err = net.DialTimeout("tcp", peer+peerPort, 200*time.Millisecond); err != nil {
				for len(queue) > 0 {
					<-queue
				}
				continue
			}
			until = time.Now().Add(time.Second)
			connection.SetDeadline(until.Add(time.Second))
		}
		if json.NewEncoder(connection).Encode(e) != nil {
			until = time.Time{}
		}
	}
}

func listen(n *node) {
	listener := must(net.Listen("tcp", peerPort))
	for {
		connection := must(listener.Accept())
		go func() {
			defer connection.Close()
			for decoder := json.NewDecoder(connection); ; {
				var e envelope
				if decoder.Decode(&e) != nil {
					return
				}
				locked(n, func() { n.receive(e.From, e.Message) })
			}
		}()
	}
}

func locked(n *node, act func()) {
	n.Lock()
	defer n.Unlock()
	act()
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}
