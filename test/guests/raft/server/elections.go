package main

import (
	"math/rand"
	"time"
)

const (
	follower     = "follower"
	preCandidate = "pre-candidate"
	candidate    = "candidate"
	leader       = "leader"
)

var (
	role           = follower
	term           int
	vote, leaderID string
	hasLed         bool
	votes          = map[string]int{}
	deadline       time.Duration
	heardAt        = -electionTime
)

func resetTimer() {
	deadline = uptime() + electionTime + time.Duration(rand.Int63n(int64(electionTime)))
}

func follow(newTerm int) {
	if role == leader {
		resetTimer()
		stopLeading()
	}
	role, leaderID = follower, ""
	if newTerm != term {
		term, vote, hasLed, owed = newTerm, "", false, nil
		storeBallot()
	}
}

func timeOut() {
	resetTimer()
	leaderID = ""
	// A node whose removal is not committed yet may be the only one that can win.
	if members.isVoter(self) || members.Since > commit && membersAt(min(members.Since-1, lastIndex())).isVoter(self) {
		campaign(has("pre-vote"), false)
	}
}

func campaign(isPreVote, isForced bool) {
	if !makes("keeps-votes") {
		votes = map[string]int{}
	}
	role, leaderID, votes[self] = preCandidate, "", 1
	if !isPreVote {
		role, term, vote, hasLed, owed = candidate, term+1, self, false, nil
		if makes("no-own-vote") {
			vote = ""
		}
		storeBallot()
	}
	resetTimer()
	preVotes = map[string]int{self: 1}
	requestVotes(isForced)
}

// Kept apart from votes, which keeps-votes carries from one campaign to the next.
var preVotes map[string]int

func requestVotes(isForced bool) {
	request := message{Type: "RequestVote", Term: term, PreVote: role == preCandidate}
	request.VoteRequest = &VoteRequest{lastIndex(), entryAt(lastIndex()).Term, isForced}
	if request.PreVote {
		request.Term++
	}
	for _, node := range nodes {
		if node != self && (members.isVoter(node) || makes("counts-any-vote")) {
			send(node, request)
		}
	}
}

// ignoresCandidate protects a leader and its lease (thesis §4.2.3), and the cluster from nodes that it has removed.
func ignoresCandidate(m message) bool {
	lastTerm := entryAt(lastIndex()).Term
	isBehind := m.LastLogTerm < lastTerm || m.LastLogTerm == lastTerm && m.LastLogIndex < lastIndex()
	if !members.isVoter(m.From) && (isBehind && !makes("removed-node-disrupts") || makes("ignores-unknown-candidate")) {
		return true
	}
	if !members.isVoter(self) && makes("learner-refuses-votes") || m.PreVote && m.Term <= term && makes("drops-old-pre-votes") {
		return true
	}
	if !has("sticky") || m.IsForced || m.Term < term {
		return false
	}
	if role == leader {
		return uptime()-max(confirmedAt(), electedAt) < electionTime
	}
	return uptime()-heardAt < electionTime && !makes("votes-during-lease")
}

// §5.4.1
func isUpToDate(m message) bool {
	lastTerm := entryAt(lastIndex()).Term
	switch {
	case makes("compares-only-terms"):
		return m.LastLogTerm >= lastTerm
	case makes("compares-only-lengths"):
		return m.LastLogIndex >= lastIndex()
	case makes("trusts-pre-vote") && !m.PreVote, makes("trusts-transfer") && m.IsForced:
		return true
	}
	return m.LastLogTerm > lastTerm || m.LastLogTerm == lastTerm && m.LastLogIndex >= lastIndex()
}

func receivePreVoteRequest(m message, reply replier) {
	answer := message{Type: "RequestVoteResponse", Term: term, PreVote: true, Vote: &Vote{m.Term > term && isUpToDate(m)}}
	if answer.VoteGranted {
		answer.Term = m.Term
	}
	reply(answer)
}

func receiveVoteRequest(m message, reply replier) {
	grants := m.Term == term && isUpToDate(m) && (vote == "" || vote == m.From || makes("votes-twice"))
	if grants {
		vote = m.From
		storeBallot()
		resetTimer()
	}
	reply(message{Type: "RequestVoteResponse", Term: term, Vote: &Vote{grants}})
}

func receivePreVote(m message) {
	if role == candidate && makes("counts-pre-votes") {
		receiveVote(m)
	} else if role == preCandidate && m.Term == term+1 {
		if preVotes[m.From] = 1; isElected(preVotes) || makes("counts-votes-twice") || makes("keeps-votes") {
			campaign(false, false)
		}
	}
}

func receiveVote(m message) {
	counts := role == candidate && (m.Term == term || makes("counts-old-votes")) || role != leader && makes("counts-votes-in-any-role")
	if !counts || !m.VoteGranted {
		return
	}
	if votes[m.From]++; isElected(votes) {
		lead()
	}
}

func isElected(counted map[string]int) bool {
	all := 0
	for _, times := range counted {
		all += times
	}
	switch {
	// All nodes but one elect, and two commit.
	case has("flexible"):
		return len(counted) >= len(members.Voters)-1
	case makes("counts-votes-twice"):
		return 2*all > len(members.Voters)
	case makes("counts-any-vote"):
		return 2*len(counted) > len(members.Voters)
	case makes("learners-raise-quorum") && 2*len(counted) <= len(members.Voters)+len(members.Learners):
		return false
	case makes("half-elects"), makes("half-is-enough"):
		return 2*len(counted) >= len(members.Voters)
	}
	return members.isQuorum(func(node string) bool { return counted[node] > 0 })
}
