// A node for Maelstrom's workload unique-ids. It counts its starts in a file, and gossips at random times in the order of a map.
// An argument makes it misbehave at its first request.
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"math/rand"
	"os"
	"os/signal"
	"runtime"
	"strconv"
	"syscall"
	"time"
)

type message struct {
	Src  string         `json:"src"`
	Dest string         `json:"dest"`
	Body map[string]any `json:"body"`
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}

func countStart() int {
	text, _ := os.ReadFile("starts")
	starts, _ := strconv.Atoi(string(text))
	file, err := os.Create("starts.new")
	must(err)
	_, err = fmt.Fprint(file, starts+1)
	must(err)
	must(file.Sync())
	must(file.Close())
	must(os.Rename("starts.new", "starts"))
	folder, err := os.Open(".")
	must(err)
	must(folder.Sync())
	must(folder.Close())
	return starts + 1
}

var hoard [][]byte

func descend(depth int) int {
	return descend(depth+1) + 1
}

func misbehave(how string) {
	switch how {
	case "spin":
		for {
		}
	case "yield":
		for {
			runtime.Gosched()
		}
	case "panic":
		hoard[0] = nil
	case "grow":
		for {
			hoard = append(hoard, make([]byte, 1<<20))
		}
	case "descend":
		descend(0)
	}
}

func main() {
	stop := make(chan os.Signal, 1)
	signal.Notify(stop, os.Interrupt)
	// With a blocking stdin, its timers stall.
	if len(os.Args) > 1 && os.Args[1] == "block" {
		must(syscall.SetNonblock(0, false))
	}
	inbox := make(chan message)
	go func() {
		for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
			var request message
			must(json.Unmarshal(lines.Bytes(), &request))
			inbox <- request
		}
	}()

	name, starts, count := "", 0, 0
	heard := map[string]int{}
	out := json.NewEncoder(os.Stdout)
	gossip := time.After(0)
	for {
		select {
		case <-stop:
			return
		case <-gossip:
			for peer, times := range heard {
				must(out.Encode(message{name, peer, map[string]any{"type": "gossip", "heard": times}}))
			}
			runtime.GC()
			gossip = time.After(time.Duration(200+rand.Intn(200)) * time.Millisecond)
		case request := <-inbox:
			reply := map[string]any{"type": fmt.Sprint(request.Body["type"], "_ok"), "in_reply_to": request.Body["msg_id"]}
			switch request.Body["type"] {
			case "init":
				name, starts = request.Dest, countStart()
				for _, peer := range request.Body["node_ids"].([]any) {
					heard[peer.(string)] = 0
				}
			case "generate":
				if len(os.Args) > 1 {
					misbehave(os.Args[1])
				}
				count++
				reply["id"] = fmt.Sprintf("%s-%d-%d-%d-%d", name, starts, count, time.Now().UnixMilli(), rand.Intn(1000))
			default:
				heard[request.Src]++
				continue
			}
			must(out.Encode(message{name, request.Src, reply}))
		}
	}
}
