package main

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"strings"
	"time"

	"go.etcd.io/etcd/raft"
)

// api speaks the protocol of test/libraries/README.md. Every server takes every request.
type api struct {
	replica *replica
	machine *machine
}

const (
	done    = http.StatusOK
	refused = http.StatusMisdirectedRequest
	unknown = http.StatusGatewayTimeout
)

func (a api) ServeHTTP(response http.ResponseWriter, request *http.Request) {
	limit, cancel := context.WithTimeout(request.Context(), 3*electionTimeout)
	defer cancel()
	status, text := a.answer(limit, request.URL.EscapedPath())
	response.WriteHeader(status)
	io.WriteString(response, text)
}

func (a api) answer(limit context.Context, path string) (status int, text string) {
	switch words := strings.Split(path, "/")[1:]; {
	case path == "/status":
		return done, a.status()
	case len(words) == 2 && words[0] == "read":
		return a.read(limit, words[1])
	case len(words) == 3 && words[0] == "write", len(words) == 4 && words[0] == "cas":
		return a.update(limit, path)
	}
	return http.StatusNotFound, "no such request"
}

func (a api) read(limit context.Context, key string) (status int, text string) {
	if a.replica.status.Load().Lead == raft.None {
		return refused, "no leader"
	}
	id, confirmed := a.replica.readIndexes.open()
	defer a.replica.readIndexes.close(id)
	a.replica.askForReadIndex(id)
	select {
	case index := <-confirmed:
		if bug != "read-before-apply" {
			a.machine.readable.await(index)
		}
		return done, a.machine.read(key)
	case <-limit.Done():
		return refused, "no leader has confirmed the read"
	}
}

func (a api) update(limit context.Context, path string) (status int, text string) {
	id, applied := a.machine.results.open()
	defer a.machine.results.close(id)
	if err := a.replica.propose(id + path); err != nil {
		return refused, err.Error()
	}
	for {
		// The library may lose a proposal without notice.
		var retry <-chan time.Time
		if bug == "retry-applies-twice" {
			retry = time.After(electionTimeout / 2)
		}
		select {
		case before := <-applied:
			return done, before
		case <-retry:
			_ = a.replica.propose(id + path)
		case <-limit.Done():
			return unknown, "not applied in time"
		}
	}
}

var roles = map[raft.StateType]string{
	raft.StateFollower: "follower", raft.StatePreCandidate: "candidate", raft.StateCandidate: "candidate", raft.StateLeader: "leader",
}

func (a api) status() string {
	status := a.replica.status.Load()
	fields := map[string]any{"role": roles[status.RaftState], "term": status.Term, "commitIndex": status.Commit}
	if status.Lead != raft.None {
		fields["leader"] = names[status.Lead-1]
	}
	text, err := json.Marshal(fields)
	must(err)
	return string(text)
}
