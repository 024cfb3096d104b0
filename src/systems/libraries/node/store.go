package node

import (
	"bytes"
	"encoding/json"
	"hash/crc32"
)

// Store is the replicated state: a JSON value for each key.
type Store map[string]json.RawMessage

// A Result answers the request whose command was applied.
type Result func(Request)

// Command is the request as an entry of the log holds it. The id distinguishes identical requests.
func (r Request) Command(id uint64) []byte {
	command := []byte(`{"type":"` + r.Type() + `"`)
	return append(appendFields(command, "msg_id", id, "key", r.JSON("key"), "value", r.JSON("value"), "from", r.JSON("from"), "to", r.JSON("to")), '}')
}

func (s Store) Apply(command Message) Result {
	kind, key, given := command.Type(), string(command.JSON("key")), command.JSON("value")
	value, exists := s[key]
	switch {
	case kind == "write":
		s[key] = given
	case kind == "delete":
		delete(s, key)
	case kind == "append" && exists:
		s[key] = json.RawMessage(string(value[:len(value)-1]) + "," + string(given) + "]")
	case kind == "append":
		s[key] = json.RawMessage("[" + string(given) + "]")
	case !exists:
		return func(r Request) { r.fail(codeNoSuchKey, "") }
	case kind == "read":
		return func(r Request) { r.Answer("value", value) }
	case kind == "cas" && bytes.Equal(value, command.JSON("from")):
		s[key] = command.JSON("to")
	default:
		return func(r Request) { r.fail(codeMismatch, "") }
	}
	return func(r Request) { r.Answer() }
}

// Digest is equal for equal stores.
func (s Store) Digest() (sum uint64) {
	for key, value := range s {
		sum += uint64(crc32.Update(crc32.ChecksumIEEE([]byte(key+":")), crc32.IEEETable, value))
	}
	return sum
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
