package node

import (
	"bytes"
	"encoding/json"
)

// Store is the replicated state: a JSON value for each key.
type Store map[string]json.RawMessage

// A Result answers the request whose command was applied.
type Result func(Request)

// Command is the request as an entry of the log holds it. The id tells it from equal ones.
func (r Request) Command(id uint64) []byte {
	command := []byte(`{"type":"` + r.Type + `"`)
	return append(appendFields(command, "msg_id", id, "key", r.Key, "value", r.Value, "from", r.From, "to", r.To), '}')
}

func ParseCommand(data []byte) *Message {
	var command Message
	Must(json.Unmarshal(data, &command))
	return &command
}

func (s Store) Apply(command *Message) Result {
	key := string(command.Key)
	value, exists := s[key]
	switch {
	case command.Type == "write":
		s[key] = command.Value
	case command.Type == "append" && exists:
		s[key] = json.RawMessage(string(value[:len(value)-1]) + "," + string(command.Value) + "]")
	case command.Type == "append":
		s[key] = json.RawMessage("[" + string(command.Value) + "]")
	case !exists:
		return func(r Request) { r.fail(codeNoSuchKey, "") }
	case command.Type == "read":
		return func(r Request) { r.Answer("value", value) }
	case command.Type == "cas" && bytes.Equal(value, command.From):
		s[key] = command.To
	default:
		return func(r Request) { r.fail(codeMismatch, "") }
	}
	return func(r Request) { r.Answer() }
}

func (s Store) Snapshot() []byte {
	data, err := json.Marshal(s)
	Must(err)
	return data
}

func (s Store) Restore(snapshot []byte) error {
	clear(s)
	return json.Unmarshal(snapshot, &s)
}
