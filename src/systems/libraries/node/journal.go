package node

import (
	"encoding/binary"
	"hash/crc32"
	"io"
	"os"
)

// A Journal is a file of records. Each is written atomically, and a crash loses only the last ones that are not synced.
type Journal struct {
	file *os.File
	size int64
}

// A record begins with its checksum and its length.
const headerBytes = 8

// OpenJournal gives each whole record to replay, and cuts off a torn one at the end.
func OpenJournal(replay func(record []byte)) *Journal {
	file, err := os.OpenFile("journal", os.O_RDWR|os.O_CREATE, 0o644)
	Must(err)
	content, err := io.ReadAll(file)
	Must(err)
	whole := 0
	for rest := content; len(rest) >= headerBytes; rest = content[whole:] {
		end := headerBytes + int(binary.BigEndian.Uint32(rest[4:]))
		if end > len(rest) || crc32.ChecksumIEEE(rest[4:end]) != binary.BigEndian.Uint32(rest) {
			break
		}
		replay(rest[headerBytes:end:end])
		whole += end
	}
	j := &Journal{file, int64(whole)}
	if whole < len(content) {
		j.cutOffRest()
	}
	// A killed process may have left a record, or the file's name, unsynced.
	if err := file.Sync(); err != nil {
		// No later sync would write these bytes, although the next process could read them.
		_, _ = file.WriteAt(content[:whole], 0)
		Must(err)
	}
	SyncFolder(".")
	return j
}

// Append writes a record, and with sync makes it durable. After an error, the record is certainly not in the journal.
func (j *Journal) Append(record []byte, sync bool) error {
	framed := append(make([]byte, headerBytes, headerBytes+len(record)), record...)
	binary.BigEndian.PutUint32(framed[4:], uint32(len(record)))
	binary.BigEndian.PutUint32(framed, crc32.ChecksumIEEE(framed[4:]))
	_, err := j.file.Write(framed)
	if err == nil && sync {
		err = j.file.Sync()
	}
	if err != nil {
		j.cutOffRest()
		Must(j.file.Sync())
		return err
	}
	j.size += int64(len(framed))
	return nil
}

func (j *Journal) cutOffRest() {
	Must(j.file.Truncate(j.size))
	_, err := j.file.Seek(j.size, io.SeekStart)
	Must(err)
}

func SyncFolder(path string) {
	folder, err := os.Open(path)
	Must(err)
	Must(folder.Sync())
	Must(folder.Close())
}

// Record builds a record, and takes it apart in the same order.
type Record []byte

func (r Record) WithNumber(number uint64) Record { return binary.AppendUvarint(r, number) }
func (r Record) WithBytes(data []byte) Record {
	return append(r.WithNumber(uint64(len(data))), data...)
}

func (r *Record) Number() uint64 {
	number, size := binary.Uvarint(*r)
	*r = (*r)[size:]
	return number
}

func (r *Record) Bytes() []byte {
	size := r.Number()
	data := (*r)[:size:size]
	*r = (*r)[size:]
	return data
}
