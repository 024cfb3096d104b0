package main

import (
	"math/rand"
	"sync"
	"time"
)

const (
	heartbeat       = 100 * time.Millisecond
	electionTimeout = 500 * time.Millisecond
	mostEntries     = 20
)

type command struct {
	F     string `json:"f"`
	Key   string `json:"key"`
	Value any    `json:"value"`
}

type entry struct {
	Term    int      `json:"term"`
	Digest  int      `json:"digest"` // tells entries apart
	Command *command `json:"command,omitempty"`
}

type message struct {
	Type         string  `json:"type"`
	Term         int     `json:"term"`
	LastLogIndex int     `json:"lastLogIndex"`
	LastLogTerm  int     `json:"lastLogTerm"`
	Granted      bool    `json:"granted"`
	PrevLogIndex int     `json:"prevLogIndex"`
	PrevLogTerm  int     `json:"prevLogTerm"`
	Entries      []entry `json:"entries"`
	LeaderCommit int     `json:"leaderCommit"`
	Success      bool    `json:"success"`
	MatchIndex   int     `json:"matchIndex"`
}

// node is Raft as in Figure 2 of the paper. Reads go through the log.
type node struct {
	sync.Mutex
	id      string
	peers   []string
	bug     string
	journal *journal
	post    func(to string, m message)

	term     int
	votedFor *string
	log      []entry

	role        string
	leader      *string
	commitIndex int
	deadline    time.Time
	votes       []string
	next, match map[string]int
	store       map[string]any
	waiting     map[int]chan any // by digest
}

func (n *node) start() {
	for _, r := range n.journal.records {
		n.term, n.votedFor, n.log = r.Term, r.VotedFor, append(n.log[:r.From-1], r.Entries...)
	}
	trace("InitState", fields{"term": n.term, "votedFor": n.votedFor, "snapshotIndex": 0, "snapshotTerm": 0, "log": n.log})
	n.waitForLeader()
}

func (n *node) tick() {
	switch {
	case time.Now().Before(n.deadline):
	case n.role == "leader":
		n.replicate()
	default:
		n.campaign()
	}
}

func (n *node) campaign() {
	n.term, n.role, n.leader, n.votes = n.term+1, "candidate", nil, []string{n.id}
	trace("BecomeCandidate", fields{"term": n.term})
	n.vote(n.id)
	for _, peer := range n.peers {
		n.send(peer, message{Type: "RequestVote", LastLogIndex: len(n.log), LastLogTerm: n.termAt(len(n.log))})
	}
}

func (n *node) receive(from string, m message) {
	trace("Receive", fields{"from": from, "message": m})
	if m.Term > n.term {
		n.term, n.votedFor = m.Term, nil
		trace("UpdateTerm", fields{"term": n.term})
		n.follow(nil)
		n.save(len(n.log) + 1)
	}
	isCurrent := m.Term == n.term
	switch {
	case m.Type == "RequestVote":
		own := n.termAt(len(n.log))
		isUpToDate := m.LastLogTerm > own || m.LastLogTerm == own && m.LastLogIndex >= len(n.log)
		granted := isCurrent && (n.votedFor == nil || *n.votedFor == from) && (isUpToDate || n.bug == "stale-candidate")
		if granted && n.votedFor == nil {
			n.vote(from)
		}
		n.send(from, message{Type: "RequestVoteResponse", Granted: granted})
	case m.Type == "AppendEntries":
		n.appendEntries(from, m, isCurrent)
	case m.Type == "RequestVoteResponse" && isCurrent && m.Granted && n.role == "candidate":
		if n.votes = append(n.votes, from); n.isMajority(len(n.votes)) {
			n.lead()
		}
	case m.Type == "AppendEntriesResponse" && isCurrent && n.role == "leader":
		n.acknowledged(from, m)
	}
}

func (n *node) appendEntries(from string, m message, isCurrent bool) {
	if isCurrent {
		n.follow(&from)
		n.waitForLeader()
	}
	if !isCurrent || n.termAt(m.PrevLogIndex) != m.PrevLogTerm {
		n.send(from, message{Type: "AppendEntriesResponse", PrevLogIndex: m.PrevLogIndex})
		return
	}
	for i, e := range m.Entries {
		if index := m.PrevLogIndex + i + 1; n.termAt(index) != e.Term {
			n.append(index, m.Entries[i:])
			break
		}
	}
	matchIndex := m.PrevLogIndex + len(m.Entries)
	n.commit(min(m.LeaderCommit, matchIndex))
	n.send(from, message{Type: "AppendEntriesResponse", Success: true, MatchIndex: matchIndex})
}

func (n *node) vote(candidate string) {
	n.votedFor = &candidate
	trace("Vote", fields{"term": n.term, "candidate": candidate})
	n.save(len(n.log) + 1)
	n.waitForLeader()
}

func (n *node) follow(leader *string) {
	if n.role == "follower" && (n.leader == nil) == (leader == nil) {
		return
	}
	if n.role == "leader" {
		n.waitForLeader()
	}
	n.role, n.leader = "follower", leader
	trace("BecomeFollower", fields{"term": n.term, "leader": leader})
}

func (n *node) lead() {
	n.role, n.leader = "leader", &n.id
	trace("BecomeLeader", fields{"term": n.term, "voters": n.votes})
	for _, peer := range n.peers {
		n.next[peer], n.match[peer] = len(n.log)+1, 0
	}
	n.propose(nil)
}

// propose returns the digest of the new entry.
func (n *node) propose(c *command) int {
	e := entry{Term: n.term, Digest: 1 + rand.Intn(1<<30), Command: c}
	n.append(len(n.log)+1, []entry{e})
	n.replicate()
	return e.Digest
}

func (n *node) replicate() {
	for _, peer := range n.peers {
		n.sendEntries(peer)
	}
	n.deadline = time.Now().Add(heartbeat)
}

func (n *node) sendEntries(peer string) {
	prev := n.next[peer] - 1
	entries := append([]entry{}, n.log[prev:min(len(n.log), prev+mostEntries)]...)
	n.send(peer, message{Type: "AppendEntries", PrevLogIndex: prev, PrevLogTerm: n.termAt(prev), Entries: entries, LeaderCommit: n.commitIndex})
}

func (n *node) acknowledged(peer string, m message) {
	if !m.Success {
		n.next[peer] = max(n.match[peer]+1, min(n.next[peer], m.PrevLogIndex-mostEntries))
		return
	}
	n.match[peer] = max(n.match[peer], m.MatchIndex)
	n.next[peer] = n.match[peer] + 1
	copies := 1
	for _, other := range n.peers {
		if n.match[other] >= m.MatchIndex {
			copies++
		}
	}
	if n.isMajority(copies) && n.termAt(m.MatchIndex) == n.term {
		n.commit(m.MatchIndex)
	}
}

func (n *node) commit(index int) {
	if index <= n.commitIndex {
		return
	}
	entries := n.log[n.commitIndex:index]
	trace("AdvanceCommit", fields{"term": n.term, "commitIndex": index, "leader": n.role == "leader"})
	trace("Apply", fields{"from": n.commitIndex + 1, "entries": entries})
	n.commitIndex = index
	for _, e := range entries {
		if e.Command != nil && e.Command.F == "write" {
			n.store[e.Command.Key] = e.Command.Value
		}
		if answer, ok := n.waiting[e.Digest]; ok {
			answer <- n.store[e.Command.Key]
			delete(n.waiting, e.Digest)
		}
	}
}

func (n *node) append(from int, entries []entry) {
	n.log = append(n.log[:from-1], entries...)
	trace("Append", fields{"term": n.term, "from": from, "entries": entries})
	n.save(from)
}

func (n *node) save(from int) {
	n.journal.add(record{Term: n.term, VotedFor: n.votedFor, From: from, Entries: n.log[from-1:]})
	trace("Durable", fields{"term": n.term, "votedFor": n.votedFor, "lastIndex": len(n.log)})
}

func (n *node) send(to string, m message) {
	m.Term = n.term
	trace("Send", fields{"to": to, "message": m})
	n.post(to, m)
}

func (n *node) termAt(index int) int {
	switch {
	case index == 0:
		return 0
	case index > len(n.log):
		return -1
	}
	return n.log[index-1].Term
}

func (n *node) isMajority(count int) bool {
	return 2*count > len(n.peers)+1
}

func (n *node) waitForLeader() {
	n.deadline = time.Now().Add(electionTimeout + time.Duration(rand.Int63n(int64(electionTimeout))))
}
