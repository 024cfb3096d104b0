//go:build ignore

// Records what Go's own libraries write for a few calls. `go run record.go` writes NAME.json for each transport: a list of
// [writer, bytes in Base64].
package main

import (
	"bytes"
	"encoding/gob"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/rpc"
	"net/rpc/jsonrpc"
	"os"
	"sync"
	"time"
)

type Inner struct{ Pair [2]int8 }
type Put struct {
	Key   string
	Extra any
	Tags  map[string]uint64
	At    time.Time
}
type Entry struct {
	Term    int
	Command any
}
type AppendArgs struct {
	Term, PrevLogIndex, PrevLogTerm, LeaderCommit int
	Entries                                       []Entry
}
type AppendReply struct {
	Term    uint64
	Success bool
}
type Raft struct{}

func (Raft) AppendEntries(args AppendArgs, reply *AppendReply) error {
	if args.Term == 0 {
		return errors.New("stopped")
	}
	*reply = AppendReply{uint64(args.Term), args.PrevLogIndex < 0}
	return nil
}

var calls = []AppendArgs{
	{Term: 1, PrevLogIndex: -1, Entries: []Entry{
		{1, nil},
		{1, Put{"k\"}é", Inner{[2]int8{0, -3}}, map[string]uint64{"big": 1<<64 - 1}, time.Unix(0, 0).UTC()}},
		{1, []byte{1, 2}},
		{1, 2.5},
	}},
	{},
	{Term: 300, PrevLogIndex: 70000, PrevLogTerm: 1, LeaderCommit: 2},
}

var writes [][2]any
var lock sync.Mutex

type tap struct{ net.Conn }

func note(writer string, written []byte) {
	lock.Lock()
	defer lock.Unlock()
	if len(written) > 0 {
		writes = append(writes, [2]any{writer, bytes.Clone(written)})
	}
}
func (t tap) Write(b []byte) (int, error) { note("listener", b); return t.Conn.Write(b) }
func (t tap) Read(b []byte) (int, error) {
	n, err := t.Conn.Read(b)
	note("opener", b[:n])
	return n, err
}

type tapped struct{ net.Listener }

func (l tapped) Accept() (net.Conn, error) { c, err := l.Listener.Accept(); return tap{c}, err }

func record(name string, serve func(net.Listener), call func(address string)) {
	listener, _ := net.Listen("tcp", "127.0.0.1:0")
	go serve(tapped{listener})
	call(listener.Addr().String())
	text, _ := json.Marshal(writes)
	os.WriteFile(name+".json", append(text, '\n'), 0o644)
	writes = nil
}

func callWith(dial func(string, string) (*rpc.Client, error)) func(string) {
	return func(address string) {
		client, _ := dial("tcp", address)
		for _, args := range calls {
			fmt.Println(client.Call("Raft.AppendEntries", args, &AppendReply{}))
		}
	}
}

func main() {
	gob.Register(Put{})
	gob.Register(Inner{})
	rpc.Register(Raft{})
	rpc.HandleHTTP()
	http.HandleFunc("/raft/append", func(w http.ResponseWriter, r *http.Request) {
		var args AppendArgs
		var reply AppendReply
		json.NewDecoder(r.Body).Decode(&args)
		if err := (Raft{}).AppendEntries(args, &reply); err != nil {
			http.Error(w, err.Error(), 500)
			return
		}
		json.NewEncoder(w).Encode(reply)
		w.(http.Flusher).Flush()
	})
	serveHTTP := func(l net.Listener) { http.Serve(l, nil) }
	record("go-gob", rpc.Accept, callWith(rpc.Dial))
	record("go-gob-http", serveHTTP, callWith(rpc.DialHTTP))
	record("go-jsonrpc", func(l net.Listener) { c, _ := l.Accept(); jsonrpc.ServeConn(c) }, callWith(jsonrpc.Dial))
	record("go-http", serveHTTP, func(address string) {
		for _, args := range calls {
			text, _ := json.Marshal(args)
			response, _ := http.Post("http://"+address+"/raft/append", "application/json", bytes.NewReader(text))
			io.ReadAll(response.Body)
			response.Body.Close()
		}
	})
}
