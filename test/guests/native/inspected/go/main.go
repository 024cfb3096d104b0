// A program to look into, like ../inspected.c.
package main

import (
	"os"
	"sync"
	"time"
)

var (
	term    = 7
	lock    sync.Mutex
	nowhere *int
)

func awaitLock() {
	lock.Lock() // line of await_lock
}

//go:noinline
func work() {
	awaitLock() // line of work
}

func store(value int) {
	*nowhere = value // line of store
}

//go:noinline
func act(how string) {
	if how == "panic" {
		store(term) // line of panic
	}
	os.Stdin.Read(make([]byte, 1)) // line of read
	term++
}

func main() {
	lock.Lock()
	for at := 0; at < 3; at++ {
		go work()
	}
	time.Sleep(25 * time.Millisecond)
	act(os.Args[1])
}
