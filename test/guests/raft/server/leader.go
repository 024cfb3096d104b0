package main

import (
	"slices"
	"time"
)

type progress struct {
	next, match int
	// Whether a request awaits its answer, before which no other follows until the next heartbeat.
	isWaiting bool
	// Whether the latest answer was a success, so that a pipeline need not wait.
	isInStep bool
	// The latest stamp that the peer has returned, and the tick in which that came.
	confirmedAt time.Duration
	heardInTick int
	snapshotAt  time.Duration
}

var (
	batch     = numberOf("BATCH")
	peers     map[string]*progress
	electedAt time.Duration
	ticks     int
	// Whether the leader has committed an entry of its term.
	isReady bool
	// Set by a mistake: the node still takes updates, but sends nothing.
	isMuted bool
	// For counts-acknowledgements-twice: the answers that have raised a match since the last commit.
	acknowledgements int
)

func lead() {
	former := peers
	role, leaderID, hasLed, peers, votes = leader, self, true, map[string]*progress{}, map[string]int{}
	electedAt, isReady, isLeaseGivenUp = uptime(), isReady && makes("stays-ready"), false
	// This stores hasLed, which only resumes-leading reads.
	storeBallot()
	if makes("drops-uncommitted") && commit < lastIndex() {
		dropEntriesFrom(commit + 1)
	}
	adopt()
	for node, peer := range peers {
		if former[node] != nil && makes("keeps-match") {
			peer.match = former[node].match
		}
	}
	if has("no-op") {
		propose(command{F: "no-op"})
	} else if !has("waits-for-tick") {
		eachPeer(sendEntries)
	}
	retryCalls(0)
}

func stopLeading() {
	unconfirmed, isMuted = nil, false
	for _, each := range slices.Clone(calls) {
		if each.F == "read" && !each.isConfirmed {
			each.finish(result{IsLost: true})
		}
	}
	if !makes("transfer-outlasts-term") {
		heir = ""
	}
}

func eachPeer(work func(node string, peer *progress)) {
	for _, node := range nodes {
		if peer := peers[node]; peer != nil && role == leader && !isMuted {
			work(node, peer)
		}
	}
}

func propose(proposed command) {
	addEntry(entry{term, proposed})
	store()
	eachPeer(sendNews)
}

// With "eager", a leader repeats all unacknowledged entries with each new one.
func sendNews(node string, peer *progress) {
	if (!peer.isWaiting || has("eager")) && peer.next <= lastIndex() {
		sendEntries(node, peer)
	}
}

func sendEntries(node string, peer *progress) {
	previous, end := min(peer.next-1, lastIndex()), lastIndex()
	if previous < base {
		peer.isWaiting = true
		sendSnapshot(node, peer)
		return
	}
	if batch > 0 {
		end = min(end, previous+batch)
	}
	request := &Append{previous, entryAt(previous).Term, log[previous+1-base : end+1-base], commit}
	send(node, message{Type: "AppendEntries", Term: term, Stamp: uptime(), Append: request})
	if peer.isWaiting = !has("pipeline") || !peer.isInStep; !peer.isWaiting {
		peer.next = end + 1
		sendNews(node, peer)
	}
}

// A separate heartbeat names no entry. It has a commit index only as far as the peer is known to match.
func sendHeartbeat(node string, peer *progress) {
	if !has("heartbeats") && peer.next > base {
		sendEntries(node, peer)
		return
	}
	request := &Append{Entries: []entry{}, LeaderCommit: min(commit, peer.match)}
	if makes("heartbeat-commits-all") {
		request.LeaderCommit = commit
	}
	send(node, message{Type: "AppendEntries", Term: term, Stamp: uptime(), IsHeartbeat: true, Append: request})
}

func tickAsLeader() {
	ticks++
	isHeard := func(peer *progress) bool { return ticks-peer.heardInTick <= int(electionTime/heartbeatTime) }
	// With "timed-quorum", a pause of the process counts too.
	if has("check-quorum") && !isConfirmedBy(isHeard) || has("timed-quorum") && uptime()-max(confirmedAt(), electedAt) > leaseTime {
		follow(term)
		return
	}
	endOverdueTransfer()
	eachPeer(sendHeartbeat)
}

func receiveAnswer(m message) {
	peer := peers[m.From]
	if peer == nil || isMuted {
		return
	}
	if role != leader || m.Term != term {
		if role == leader && m.Success && makes("counts-old-acknowledgements") {
			peer.match = max(peer.match, m.MatchIndex)
			advanceCommit()
		}
		return
	}
	if m.Stamp == 0 {
		return // It rejects a request of an earlier term.
	}
	if peer.heardInTick, peer.confirmedAt = ticks, max(peer.confirmedAt, m.Stamp); makes("counts-old-heartbeats") {
		peer.confirmedAt = uptime()
	}
	switch {
	case m.IsHeartbeat && peer.isWaiting && peer.isInStep && makes("heartbeat-never-resumes"):
	case m.IsHeartbeat && peer.match < lastIndex() && m.MatchIndex <= peer.match:
		sendEntries(m.From, peer)
	case m.Success && m.MatchIndex > peer.match:
		if peer.match = m.MatchIndex; makes("credits-whole-log") {
			peer.match = lastIndex()
		}
		acknowledgements++
		fallthrough
	case m.Success && !m.IsHeartbeat && m.MatchIndex+1 >= peer.next:
		peer.next, peer.isWaiting, peer.isInStep, peer.snapshotAt = max(peer.next, peer.match+1), false, true, 0
	case !m.Success && makes("rejection-counts"):
		peer.match = lastIndex()
	case !m.Success && (m.Refused > peer.match || makes("keeps-match")) && (peer.isInStep || m.Refused == peer.next-1):
		peer.next, peer.isInStep = m.Hint+1, false
		sendEntries(m.From, peer)
	}
	advanceCommit()
	if role == leader && peers[m.From] != nil {
		sendNews(m.From, peer)
		confirmReads()
		handOver()
	}
}

func isStored(index int) bool {
	holders := 0
	for _, peer := range peers {
		if peer.match >= index {
			holders++
		}
	}
	isOwn := durable >= index || makes("counts-unsynced-self")
	switch voters := len(members.Voters); {
	case makes("commits-alone"), makes("leaver-commits-alone") && !members.isVoter(self) && commit >= members.Since:
		return isOwn
	case makes("counts-acknowledgements-twice") && holders > 0:
		return 2*(1+max(holders, acknowledgements)) > voters
	case has("flexible"):
		return isOwn && holders > 0
	case makes("half-is-enough"):
		return 2*(1+holders) >= voters
	case makes("counts-any-acknowledgement"), makes("leaver-counts-itself") && !members.isVoter(self):
		return 2*(1+holders) > max(voters, len(members.OldVoters))
	}
	return members.isQuorum(func(node string) bool {
		return node == self && isOwn || peers[node] != nil && peers[node].match >= index
	})
}

// §5.4.2: only an entry of this term is committed by counting its copies.
func advanceCommit() {
	for index := lastIndex(); index > commit; index-- {
		if isOwn := entryAt(index).Term == term; (isOwn || makes("commits-old-terms")) && isStored(index) {
			isReady, acknowledgements = isReady || isOwn, 0
			raiseCommit(index)
			// A mistake may let this commit allow the next.
			advanceCommit()
			confirmReads()
			continueChange()
			return
		}
	}
}
