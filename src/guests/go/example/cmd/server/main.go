// A store of registers without a leader (Attiya, Bar-Noy and Dolev). Each operation asks a majority for the newest copy,
// and then sends its own copy to a majority. Clients speak HTTP, and nodes send each other lines of JSON over TCP.
//
// It has one bug, which Assay's tutorial finds.
package main

import (
	"bufio"
	"encoding/binary"
	"encoding/json"
	"flag"
	"hash/crc32"
	"log"
	"math/rand"
	"net"
	"net/http"
	"os"
	"strings"
	"sync"
	"time"
)

// A Copy of one register.
type Copy struct {
	Key     string
	Value   json.RawMessage
	Version int64
	Writer  int64 // Orders two writes of the same version.
}

func (c Copy) newerThan(other Copy) bool {
	return c.Version > other.Version || c.Version == other.Version && c.Writer > other.Writer
}

func main() {
	addresses := flag.String("peers", "localhost:7000", "the addresses of all nodes, also of this one")
	folder := flag.String("data", ".", "the folder for the data")
	flag.Parse()

	var cluster Cluster
	for _, address := range strings.Split(*addresses, ",") {
		cluster = append(cluster, &Peer{address: address, idle: make(chan *Connection, 8)})
	}
	store := openStore(*folder)
	listener, err := net.Listen("tcp", ":7000")
	check(err)
	go servePeers(listener, store)
	log.Printf("serving %d registers", len(store.copies))
	http.HandleFunc("/health", func(http.ResponseWriter, *http.Request) {})
	http.HandleFunc("/read", cluster.serveClient)
	http.HandleFunc("/write", cluster.serveClient)
	check(http.ListenAndServe(":8080", nil))
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// The protocol.

type Cluster []*Peer

func (cluster Cluster) serveClient(response http.ResponseWriter, request *http.Request) {
	var asked Copy
	if err := json.NewDecoder(request.Body).Decode(&asked); err != nil {
		http.Error(response, err.Error(), http.StatusBadRequest)
		return
	}
	newest, ok := cluster.exchange(Copy{Key: asked.Key})
	if !ok {
		http.Error(response, "no majority; nothing was written", http.StatusServiceUnavailable)
		return
	}
	if request.URL.Path == "/write" {
		newest = Copy{Key: asked.Key, Value: asked.Value, Version: newest.Version + 1, Writer: rand.Int63()}
	}
	if _, ok = cluster.exchange(newest); !ok {
		http.Error(response, "no majority; some nodes may have the value", http.StatusGatewayTimeout)
		return
	}
	response.Header().Set("Content-Type", "application/json")
	json.NewEncoder(response).Encode(newest.Value)
}

// Sends a copy to all nodes, and returns the newest copy of a majority.
func (cluster Cluster) exchange(newest Copy) (Copy, bool) {
	answers := make(chan *Copy, len(cluster))
	for _, peer := range cluster {
		go func(peer *Peer, sent Copy) {
			answer, err := peer.call(sent)
			if err != nil {
				log.Printf("%s: %v", peer.address, err)
			}
			answers <- answer
		}(peer, newest)
	}
	count := 0
	for range cluster {
		answer := <-answers
		if answer == nil {
			continue
		}
		if answer.newerThan(newest) {
			newest = *answer
		}
		if count++; count > len(cluster)/2 {
			return newest, true
		}
	}
	return newest, false
}

// The transport.

const patience = 300 * time.Millisecond

type Peer struct {
	address string
	idle    chan *Connection
}

type Connection struct {
	net.Conn
	lines *bufio.Reader
}

func (peer *Peer) call(sent Copy) (*Copy, error) {
	connection, err := peer.connect()
	if err != nil {
		return nil, err
	}
	answer, err := connection.roundTrip(sent)
	// A slow peer is no reason to give up a good connection.
	if err != nil && !os.IsTimeout(err) {
		connection.Close()
		return nil, err
	}
	select {
	case peer.idle <- connection:
	default:
		connection.Close()
	}
	return answer, err
}

func (peer *Peer) connect() (*Connection, error) {
	select {
	case connection := <-peer.idle:
		return connection, nil
	default:
	}
	conn, err := net.DialTimeout("tcp", peer.address, patience)
	if err != nil {
		return nil, err
	}
	return &Connection{conn, bufio.NewReader(conn)}, nil
}

func (connection *Connection) roundTrip(sent Copy) (*Copy, error) {
	connection.SetDeadline(time.Now().Add(patience))
	if err := json.NewEncoder(connection).Encode(sent); err != nil {
		return nil, err
	}
	line, err := connection.lines.ReadBytes('\n')
	if err != nil {
		return nil, err
	}
	var answer Copy
	if err := json.Unmarshal(line, &answer); err != nil {
		return nil, err
	}
	return &answer, nil
}

func servePeers(listener net.Listener, store *Store) {
	for {
		conn, err := listener.Accept()
		check(err)
		go func() {
			defer conn.Close()
			for requests := json.NewDecoder(conn); ; {
				var received Copy
				if requests.Decode(&received) != nil || json.NewEncoder(conn).Encode(store.merge(received)) != nil {
					return
				}
			}
		}()
	}
}

// The disk: one file with all copies, after their checksum.

type Store struct {
	sync.Mutex
	folder string
	copies map[string]Copy
}

func openStore(folder string) *Store {
	store := &Store{folder: folder, copies: map[string]Copy{}}
	syncFolder(folder) // The last process may have died before it did.
	content, err := os.ReadFile(folder + "/copies")
	if os.IsNotExist(err) {
		return store
	}
	check(err)
	if len(content) < 4 || binary.BigEndian.Uint32(content) != crc32.ChecksumIEEE(content[4:]) {
		log.Fatal("the checksum of the copies is wrong")
	}
	check(json.Unmarshal(content[4:], &store.copies))
	return store
}

// Keeps the newer copy of a register, and returns it once it is on the disk.
func (store *Store) merge(received Copy) Copy {
	store.Lock()
	defer store.Unlock()
	if received.newerThan(store.copies[received.Key]) {
		store.copies[received.Key] = received
		store.save()
	}
	return store.copies[received.Key]
}

func (store *Store) save() {
	content, err := json.Marshal(store.copies)
	check(err)
	file, err := os.Create(store.folder + "/copies.new")
	check(err)
	_, err = file.Write(append(binary.BigEndian.AppendUint32(nil, crc32.ChecksumIEEE(content)), content...))
	check(err)
	check(file.Sync())
	check(file.Close())
	check(os.Rename(file.Name(), store.folder+"/copies"))
	syncFolder(store.folder)
}

func syncFolder(path string) {
	folder, err := os.Open(path)
	check(err)
	check(folder.Sync())
	check(folder.Close())
}
