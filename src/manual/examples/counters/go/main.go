// Counters that lose increments, because the lock is released between load and save.
package main

import (
	"bufio"
	"fmt"
	"log"
	"net"
	"sync"
)

var (
	lock   sync.Mutex
	counts = map[string]int{}
)

func load(key string) int {
	lock.Lock()
	defer lock.Unlock()
	return counts[key]
}

func save(key string, count int) {
	lock.Lock()
	defer lock.Unlock()
	counts[key] = count
}

func serve(socket net.Conn) {
	defer socket.Close()
	for lines := bufio.NewReader(socket); ; {
		key, amount := "", 0
		if _, err := fmt.Fscanln(lines, &key, &amount); err != nil {
			return
		}
		count := load(key)
		if amount != 0 {
			save(key, count+amount)
		}
		fmt.Fprintln(socket, count)
	}
}

func main() {
	listener, err := net.Listen("tcp", "127.0.0.1:8080")
	if err != nil {
		log.Fatal(err)
	}
	for {
		socket, err := listener.Accept()
		if err != nil {
			log.Fatal(err)
		}
		go serve(socket)
	}
}
