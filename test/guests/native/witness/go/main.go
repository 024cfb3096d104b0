// test/contract/witness/program.mjs in Go, with a goroutine for its timer.
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"strings"
	"sync"
	"time"
)

const period = 20 * time.Millisecond

var (
	lock                             sync.Mutex
	records                          = must(os.OpenFile("log", os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o600))
	output                           = json.NewEncoder(os.Stdout)
	self                             string
	starts, synced, ticks, overtaken = 1, 0, 0, 0
	heard, highest                   = map[string]int{}, map[string]int{}
	wrong                            = []string{}
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func record(what string) {
	synced++
	must(fmt.Fprintln(records, synced, what))
	must(0, records.Sync())
}

func tick() {
	for {
		due := time.Now().Add(period)
		time.Sleep(period)
		lock.Lock()
		if time.Now().Before(due) {
			wrong = append(wrong, "a timer fired early")
		}
		ticks++
		record("tick")
		for _, to := range []string{"n1", "n2", "n3"} {
			if self != "" && to != self {
				output.Encode(map[string]any{"to": to, "number": synced})
			}
		}
		lock.Unlock()
	}
}

func main() {
	lines := strings.Split(string(must(io.ReadAll(records))), "\n")
	for _, line := range lines[:len(lines)-1] {
		if synced++; !strings.HasPrefix(line, fmt.Sprint(synced, " ")) {
			wrong = append(wrong, "a record was at another position")
		}
		starts += strings.Count(line, "start")
	}
	record("start")
	go tick()
	verb, node, number, value := "", "", 0, "null"
	for input := bufio.NewScanner(os.Stdin); input.Scan(); lock.Unlock() {
		fmt.Sscan(input.Text(), &verb, &node, &number, &value)
		lock.Lock()
		if verb != "hear" {
			self = node
			output.Encode(map[string]any{"answers": number, "value": json.RawMessage(value), "starts": starts,
				"synced": synced, "ticks": ticks, "overtaken": overtaken, "heard": heard, "wrong": wrong})
		} else if heard[node]++; number < highest[node] {
			overtaken++
		} else {
			highest[node] = number
		}
	}
}
