package main

import (
	"bytes"
	"encoding/json"
	"io"
	"os"
	"path/filepath"
)

// record has the term and the vote, and replaces the log from an index on.
type record struct {
	Term     int
	VotedFor *string
	From     int
	Entries  []entry
}

// journal is a file with one record on each line.
type journal struct {
	file    *os.File
	records []record
}

// openJournal cuts off a last record that a power failure has torn.
func openJournal(folder string) *journal {
	j := &journal{file: must(os.OpenFile(filepath.Join(folder, "journal"), os.O_RDWR|os.O_CREATE, 0o644))}
	size := 0
	for _, line := range bytes.SplitAfter(must(io.ReadAll(j.file)), []byte("\n")) {
		var r record
		if !bytes.HasSuffix(line, []byte("\n")) || json.Unmarshal(line, &r) != nil {
			break
		}
		j.records, size = append(j.records, r), size+len(line)
	}
	check(j.file.Truncate(int64(size)))
	must(j.file.Seek(int64(size), io.SeekStart))
	check(j.file.Sync())
	check(must(os.Open(folder)).Sync())
	return j
}

func (j *journal) add(r record) {
	must(j.file.Write(append(must(json.Marshal(r)), '\n')))
	check(j.file.Sync())
}
