// Like ../followers.c.
package main

import (
	"fmt"
	"net"
	"net/http"
	"os"
	"sync"
)

type entry struct {
	index int
	value string
}

var (
	mutex   sync.Mutex
	last    = entry{0, "null"}
	applied int
)

//go:noinline
func apply(index int, value string) {
	if index == 7 && os.Args[2] == "crash" {
		panic("the seventh write")
	}
	last = entry{index, value}
	applied = index
}

func follow(peers net.PacketConn) {
	for buffer := make([]byte, 64); ; {
		length, _, _ := peers.ReadFrom(buffer)
		var next entry
		fmt.Sscan(string(buffer[:length]), &next.index, &next.value)
		apply(next.index, next.value)
	}
}

func main() {
	peers, _ := net.ListenPacket("udp4", ":8080")
	go follow(peers)
	panic(http.ListenAndServe(":8080", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		mutex.Lock()
		defer mutex.Unlock()
		w.Header().Set("Content-Type", "application/json")
		if query := r.URL.Query(); os.Args[1] != "n1" {
			w.WriteHeader(http.StatusMisdirectedRequest)
		} else if query.Get("f") == "write" {
			last = entry{last.index + 1, query.Get("to")}
			for _, follower := range []string{"n2:8080", "n3:8080"} {
				address, _ := net.ResolveUDPAddr("udp4", follower)
				peers.WriteTo(fmt.Appendln(nil, last.index, last.value), address)
			}
		}
		fmt.Fprint(w, last.value)
	})))
}
