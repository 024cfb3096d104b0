// Package node has what the nodes over all Raft libraries share: Maelstrom's protocol, a key-value store and a journal.
package node

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
)

// A Replica is one library's part of a node. One goroutine calls its methods, and none may wait for the network.
type Replica interface {
	// Receive takes a message of another node.
	Receive(from string, message Message)
	// Execute orders a command, and applies it to the store.
	Execute(request Request)
	// ChangeMembership answers with the member's id once the change is committed, also if there is nothing to change.
	ChangeMembership(request Request)
	TransferLeadership(request Request)
	// Maintain begins the maintenance action that the request names.
	Maintain(request Request)
	// Shutdown stops the library before the process exits. Another goroutine calls it.
	Shutdown()
	Status() Status
	Durable() Durable
}

type Status struct {
	Role, Leader      string
	Term, CommitIndex uint64
	// Digest is that of the store after the entry Applied.
	Applied, Digest uint64
}

// Durable is what a power failure can no longer take from a node.
type Durable struct {
	Term uint64
	// Vote is the name of a node, or empty.
	Vote string
	// LastIndex is where the log ends, or the snapshot if that reaches further.
	LastIndex uint64
}

// Cluster is what a node knows when it starts.
type Cluster struct {
	Self  string
	Names []string
	// Joined is the id with which the node was added to a running cluster. It is empty for a founder.
	Joined string
}

// Run serves stdin for ever. The program's only argument is JSON, which it reads into options.
func Run(options any, start func(Cluster) Replica) {
	Must(json.Unmarshal([]byte(os.Args[1]), options))
	var cluster Cluster
	var replica Replica
	input := bufio.NewReader(os.Stdin)
	for {
		line, err := input.ReadBytes('\n')
		Must(err)
		envelope := Parse(line)
		from, message := envelope.Text("src"), Parse(envelope.JSON("body"))
		request := Request{from, message}
		switch {
		case slices.Contains(cluster.Names, from):
			replica.Receive(from, message)
		case message.Type() == "init":
			self = message.Text("node_id")
			cluster = Cluster{Self: self, Joined: joinedAs()}
			Must(json.Unmarshal(message.JSON("node_ids"), &cluster.Names))
			replica = start(cluster)
			exitOnSigterm(replica)
			disk := replica.Durable()
			request.Answer("joined", cluster.Joined, "durable_term", disk.Term, "durable_vote", disk.Vote, "durable_index", disk.LastIndex)
		case replica == nil:
			// A message of another node that has come before `init` is lost.
		case message.Type() == "status":
			status := replica.Status()
			request.Answer("role", status.Role, "leader", status.Leader, "term", status.Term, "commit_index", status.CommitIndex,
				"last_index", replica.Durable().LastIndex, "applied", status.applied())
		case message.Type() == "change_membership":
			replica.ChangeMembership(request)
		case message.Type() == "transfer_leadership":
			replica.TransferLeadership(request)
		case message.Type() == "maintain":
			replica.Maintain(request)
		case message.Type() == "slow_apply":
			slowDown(request)
		default:
			replica.Execute(request)
		}
	}
}

func (s Status) applied() json.RawMessage {
	if s.Applied == 0 {
		return nil
	}
	return fmt.Appendf(nil, `{"index":%d,"digest":%d}`, s.Applied, s.Digest)
}

func joinedAs() string {
	id, err := os.ReadFile("joined")
	if !errors.Is(err, os.ErrNotExist) {
		Must(err)
	}
	return string(id)
}

// Must ends the process at an error.
func Must(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, "fatal:", err)
		os.Exit(1)
	}
}

// A Request of a client or an operator. It gets at most one answer.
type Request struct {
	client string
	Message
}

// Maelstrom's codes of errors.
const (
	codeUnavailable = 11
	codeUnknown     = 13
	codeNoSuchKey   = 20
	codeMismatch    = 22
)

func (r Request) Answer(fields ...any) {
	Send(r.client, r.Type()+"_ok", append(fields, "in_reply_to", r.Number("msg_id"))...)
}

// Refuse says that the request certainly has no effect.
func (r Request) Refuse(reason error) { r.fail(codeUnavailable, reason.Error()) }

// GiveUp says that the request may still take effect.
func (r Request) GiveUp(reason error) { r.fail(codeUnknown, reason.Error()) }

func (r Request) fail(code uint64, text string) {
	Send(r.client, "error", "in_reply_to", r.Number("msg_id"), "code", code, "text", text)
}
