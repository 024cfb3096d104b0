package node

import (
	"encoding/base64"
	"encoding/json"
	"math/rand"
	"os"
	"strconv"
	"sync/atomic"
)

// Message has the fields of all bodies. Those of Raft have the names of Maelstrom's tutorial, so that Assay can read them.
type Message struct {
	Type      string `json:"type"`
	MsgID     uint64 `json:"msg_id"`
	InReplyTo uint64 `json:"in_reply_to"`

	NodeID  string   `json:"node_id"`
	NodeIDs []string `json:"node_ids"`
	Change  string   `json:"change"`

	Key   json.RawMessage `json:"key"`
	Value json.RawMessage `json:"value"`
	From  json.RawMessage `json:"from"`
	To    json.RawMessage `json:"to"`

	Sender       string  `json:"sender"`
	Term         uint64  `json:"term"`
	LastLogIndex uint64  `json:"last_log_index"`
	LastLogTerm  uint64  `json:"last_log_term"`
	PrevLogIndex uint64  `json:"prev_log_index"`
	PrevLogTerm  uint64  `json:"prev_log_term"`
	Entries      []Entry `json:"entries"`
	LeaderCommit uint64  `json:"leader_commit"`
	VoteGranted  bool    `json:"vote_granted"`
	Success      bool    `json:"success"`
	Transfer     bool    `json:"transfer"`
	Hint         uint64  `json:"hint"`
	Conflict     bool    `json:"conflict"`
	// After is the request that precedes this one in its pipeline.
	After uint64 `json:"after"`
	// Data is whatever else the library sends.
	Data []byte `json:"data"`
	// Text is the error of an answer.
	Text string `json:"text"`
}

// An Entry of a log. A client's command is JSON, and anything else is data.
type Entry struct {
	Term    uint64          `json:"term"`
	Kind    uint64          `json:"kind"`
	Command json.RawMessage `json:"command"`
	Data    []byte          `json:"data"`
}

var self string

// A process begins its ids at random, so that it takes no answer that was meant for an earlier one.
var firstID = uint64(rand.Int63n(1e8)) * 1e6
var ids atomic.Uint64

func NextID() uint64 { return firstID + ids.Add(1) }

// Send writes a message. Names and values alternate in fields. Reflection would double the cost of a run.
func Send(to, kind string, fields ...any) {
	line := append(make([]byte, 0, 256), `{"src":"`+self+`","dest":"`+to+`","body":{"type":"`+kind+`"`...)
	line = append(appendFields(line, fields...), "}}\n"...)
	_, err := os.Stdout.Write(line)
	Must(err)
}

// appendFields leaves out empty texts and bytes.
func appendFields(line []byte, fields ...any) []byte {
	for i := 0; i < len(fields); i += 2 {
		named := append(append(append(line, `,"`...), fields[i].(string)...), `":`...)
		switch value := fields[i+1].(type) {
		case uint64:
			line = strconv.AppendUint(named, value, 10)
		case bool:
			line = strconv.AppendBool(named, value)
		case string:
			if value != "" {
				line = strconv.AppendQuote(named, value)
			}
		case json.RawMessage:
			if len(value) > 0 {
				line = append(named, value...)
			}
		case []byte:
			if len(value) > 0 {
				line = append(named, `"`+base64.StdEncoding.EncodeToString(value)+`"`...)
			}
		case []Entry:
			line = appendEntries(named, value)
		default:
			panic("cannot send the field " + fields[i].(string))
		}
	}
	return line
}

func appendEntries(line []byte, entries []Entry) []byte {
	line = append(line, '[')
	for i, entry := range entries {
		if i > 0 {
			line = append(line, ',')
		}
		line = strconv.AppendUint(append(line, `{"term":`...), entry.Term, 10)
		line = append(appendFields(line, "kind", entry.Kind, "command", entry.Command, "data", entry.Data), '}')
	}
	return append(line, ']')
}
