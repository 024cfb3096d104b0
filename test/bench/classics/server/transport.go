package main

import (
	"bufio"
	"encoding/binary"
	"io"
	"net"

	"go.etcd.io/etcd/raft/raftpb"
)

// transport has a TCP connection in each direction between two servers. A message arrives at most once.
type transport struct {
	queues   map[uint64]chan raftpb.Message
	received chan raftpb.Message
}

const (
	peerPort    = ":7000"
	queueLength = 256
)

func newTransport(self uint64) *transport {
	t := &transport{map[uint64]chan raftpb.Message{}, make(chan raftpb.Message, queueLength)}
	listener, err := net.Listen("tcp", peerPort)
	must(err)
	go t.accept(listener)
	for _, name := range names {
		if id := idOf(name); id != self {
			t.queues[id] = make(chan raftpb.Message, queueLength)
			go deliver(name, t.queues[id])
		}
	}
	return t
}

func (t *transport) send(messages []raftpb.Message) {
	for _, message := range messages {
		offer(t.queues[message.To], message)
	}
}

// deliver drops what waits for a server that it cannot reach.
func deliver(name string, queue chan raftpb.Message) {
	var connection net.Conn
	for message := range queue {
		frames := appendFrame(nil, message)
		for len(queue) > 0 {
			frames = appendFrame(frames, <-queue)
		}
		if connection == nil {
			var err error
			if connection, err = net.DialTimeout("tcp", name+peerPort, electionTimeout); err != nil {
				continue
			}
		}
		if _, err := connection.Write(frames); err != nil {
			connection.Close()
			connection = nil
		}
	}
}

func appendFrame(frames []byte, message raftpb.Message) []byte {
	data, err := message.Marshal()
	must(err)
	return append(binary.AppendUvarint(frames, uint64(len(data))), data...)
}

func (t *transport) accept(listener net.Listener) {
	for {
		connection, err := listener.Accept()
		must(err)
		go t.receive(connection)
	}
}

func (t *transport) receive(connection net.Conn) {
	defer connection.Close()
	frames := bufio.NewReader(connection)
	for {
		length, err := binary.ReadUvarint(frames)
		if err != nil {
			return
		}
		data := make([]byte, length)
		if _, err := io.ReadFull(frames, data); err != nil {
			return
		}
		var message raftpb.Message
		must(message.Unmarshal(data))
		t.received <- message
	}
}
