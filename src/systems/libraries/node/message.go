package node

import (
	"encoding/base64"
	"encoding/json"
	"math/rand"
	"os"
	"strconv"
	"sync/atomic"
)

// A Message is a JSON object whose names and values alternate. The fields of Raft have the names of Maelstrom's tutorial, so
// that Assay can read them. Messages are read and written by hand, because reflection would be a third of a node's work.
type Message [][]byte

// An Entry of a log. A client's command is JSON, and anything else is data.
type Entry struct {
	Term, Kind uint64
	Command    json.RawMessage
	Data       []byte
}

// Parse takes an object as Assay and Send write it, without spaces.
func Parse(object []byte) Message { return split(object) }

// split cuts an object or a list at its own commas and colons.
func split(text []byte) [][]byte {
	parts := make([][]byte, 0, 24)
	depth, start, isQuoted := 0, 1, false
	for i := 1; i < len(text); i++ {
		switch c := text[i]; {
		case c == '\\':
			i++
		case c == '"':
			isQuoted = !isQuoted
		case isQuoted:
		case c == '{' || c == '[':
			depth++
		case depth > 0 && (c == '}' || c == ']'):
			depth--
		case depth == 0 && i > start && (c == ',' || c == ':' || c == '}' || c == ']'):
			parts, start = append(parts, text[start:i:i]), i+1
		}
	}
	return parts
}

// JSON is nil if the field is absent. The other methods then give a zero too.
func (m Message) JSON(name string) json.RawMessage {
	for i := 0; i < len(m); i += 2 {
		if len(m[i]) == len(name)+2 && string(m[i][1:len(name)+1]) == name {
			return m[i+1]
		}
	}
	return nil
}

func (m Message) Type() string        { return m.Text("type") }
func (m Message) Is(name string) bool { return string(m.JSON(name)) == "true" }

func (m Message) Text(name string) string {
	text, _ := strconv.Unquote(string(m.JSON(name)))
	return text
}

func (m Message) Number(name string) (number uint64) {
	for _, digit := range m.JSON(name) {
		number = 10*number + uint64(digit-'0')
	}
	return number
}

func (m Message) Bytes(name string) []byte {
	data, err := base64.StdEncoding.DecodeString(m.Text(name))
	Must(err)
	return data
}

func (m Message) Entries() (entries []Entry) {
	for _, item := range split(m.JSON("entries")) {
		entry := Parse(item)
		entries = append(entries, Entry{entry.Number("term"), entry.Number("kind"), entry.JSON("command"), entry.Bytes("data")})
	}
	return entries
}

var self string

// Ids start at a random number, so that a process never accepts an answer meant for its predecessor.
var firstID = uint64(rand.Int63n(1e8)) * 1e6
var ids atomic.Uint64

func NextID() uint64 { return firstID + ids.Add(1) }

// Send writes a message. Names and values alternate in fields.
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
