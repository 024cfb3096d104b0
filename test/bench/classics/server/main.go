// A store of registers over etcd's raft, with twelve classic bugs as switches of its build. See ../README.md.
package main

import (
	"log"
	"net/http"
	"os"
	"strconv"
	"strings"
	"time"
)

// bug is set by the linker: -X main.bug=NAME. Without it, the server is correct.
var bug string

// A node's id in Raft is its place in names, from 1.
var (
	names           = strings.Split(os.Getenv("NODES"), ",")
	electionTimeout = time.Duration(setting("electionTimeoutMs")) * time.Millisecond
	snapshotEntries = setting("snapshotEntries")
	trailingEntries = setting("trailingEntries")
	preVote         = setting("preVote") == 1
)

func main() {
	must(os.Chdir("/assay/data"))
	storage := openStorage()
	machine := newMachine(storage.newest())
	replica := newReplica(idOf(os.Getenv("NODE")), storage, machine)
	go machine.applyAll()
	go machine.takeSnapshots()
	go replica.run()
	must(http.ListenAndServe(":8080", api{replica, machine}))
}

func idOf(name string) uint64 {
	for place, each := range names {
		if each == name {
			return uint64(place + 1)
		}
	}
	log.Fatalf("NODES does not list the NODE %q", name)
	return 0
}

func setting(name string) uint64 {
	number, err := strconv.ParseUint(os.Getenv(name), 10, 64)
	if err != nil {
		log.Fatalf("the variable %s must be a whole number: %v", name, err)
	}
	return number
}

func must(err error) {
	if err != nil {
		log.Fatal("fatal: ", err)
	}
}
