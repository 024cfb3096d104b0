// A key-value store that speaks Maelstrom's protocol: one JSON message on each line of stdin and stdout.
//
// Each node keeps its own values and tells no other node. So only a single-node cluster is linearizable.
package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"os"
)

// These codes tell the client that its request had no effect.
const (
	notSupported       = 10
	keyDoesNotExist    = 20
	preconditionFailed = 22
)

// Received has the fields of every body that this node reads.
type Received struct {
	Type      string   `json:"type"`
	MsgID     int      `json:"msg_id"`
	InReplyTo *int     `json:"in_reply_to"`
	NodeID    string   `json:"node_id"`
	NodeIDs   []string `json:"node_ids"`
	Key       int      `json:"key"`
	Value     int      `json:"value"`
	From      int      `json:"from"`
	To        int      `json:"to"`
}

// Body is what this node writes. It is a map, because an answer must have its own fields and no others.
type Body map[string]any

type Message[B Received | Body] struct {
	Src  string `json:"src"`
	Dest string `json:"dest"`
	Body B      `json:"body"`
}

func errorBody(code int, format string, args ...any) Body {
	return Body{"type": "error", "code": code, "text": fmt.Sprintf(format, args...)}
}

type Node struct {
	nodeID    string
	nodeIDs   []string // all nodes, in the same order everywhere
	lastMsgID int
	values    map[int]int
}

func (n *Node) send(dest string, body Body) {
	n.lastMsgID++
	body["msg_id"] = n.lastMsgID
	if err := json.NewEncoder(os.Stdout).Encode(Message[Body]{n.nodeID, dest, body}); err != nil {
		log.Fatal(err)
	}
}

func (n *Node) receive(src string, body Received) {
	if body.InReplyTo != nil {
		return // Do not reply to a reply.
	}
	var answer Body
	if body.Type == "init" {
		answer = n.initialize(body)
	} else {
		answer = n.apply(body)
	}
	answer["in_reply_to"] = body.MsgID
	n.send(src, answer)
}

func (n *Node) initialize(request Received) Body {
	n.nodeID, n.nodeIDs = request.NodeID, request.NodeIDs
	// Stdout is for messages only. Stderr is the node's log in the report.
	log.Printf("%s is one of %v", n.nodeID, n.nodeIDs)
	return Body{"type": "init_ok"}
}

// apply performs a client's request and returns the answer.
func (n *Node) apply(request Received) Body {
	current, exists := n.values[request.Key]
	switch {
	case request.Type == "write":
		n.values[request.Key] = request.Value
		return Body{"type": "write_ok"}
	case request.Type != "read" && request.Type != "cas":
		return errorBody(notSupported, "unknown type %s", request.Type)
	case !exists:
		return errorBody(keyDoesNotExist, "no key %d", request.Key)
	case request.Type == "read":
		return Body{"type": "read_ok", "value": current}
	case current != request.From:
		return errorBody(preconditionFailed, "the value is %d", current)
	default:
		n.values[request.Key] = request.To
		return Body{"type": "cas_ok"}
	}
}

func main() {
	node := Node{values: map[int]int{}}
	input := json.NewDecoder(os.Stdin)
	for {
		var message Message[Received]
		if err := input.Decode(&message); errors.Is(err, io.EOF) {
			return
		} else if err != nil {
			log.Fatal(err)
		}
		node.receive(message.Src, message.Body)
	}
}
