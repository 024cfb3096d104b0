package main

import (
	"encoding/binary"
	"errors"
	"hash/crc32"
	"os"
	"syscall"
)

// A record begins with its checksum and its length.
const headerBytes = 8

func appendRecord(records []byte, content interface{ Marshal() ([]byte, error) }) []byte {
	data, err := content.Marshal()
	must(err)
	checked := append(binary.BigEndian.AppendUint32(nil, uint32(len(data))), data...)
	return append(binary.BigEndian.AppendUint32(records, crc32.ChecksumIEEE(checked)), checked...)
}

// splitRecords stops at the first record that is torn, or was never written.
func splitRecords(rest []byte) (records [][]byte) {
	for len(rest) >= headerBytes {
		end := headerBytes + int(binary.BigEndian.Uint32(rest[4:]))
		if end > len(rest) || crc32.ChecksumIEEE(rest[4:end]) != binary.BigEndian.Uint32(rest) {
			break
		}
		records, rest = append(records, rest[headerBytes:end]), rest[end:]
	}
	return records
}

func readFile(name string) (content []byte, exists bool) {
	content, err := os.ReadFile(name)
	if errors.Is(err, os.ErrNotExist) {
		return nil, false
	}
	must(err)
	return content, true
}

// createDraft writes a file that may then be renamed to name.
func createDraft(name string, content []byte) *os.File {
	file, err := os.Create(name + ".new")
	must(err)
	writeAt(file, content, 0)
	return file
}

func writeAt(file *os.File, content []byte, offset int) {
	_, err := file.WriteAt(content, int64(offset))
	must(err)
}

func syncData(file *os.File) { must(syscall.Fdatasync(int(file.Fd()))) }

func syncFolder() {
	folder, err := os.Open(".")
	must(err)
	must(folder.Sync())
	must(folder.Close())
}
