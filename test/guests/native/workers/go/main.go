// As ../workers.c, with garbage and the order of a map.
package main

import (
	"bufio"
	"fmt"
	"math/rand"
	"net"
	"runtime"
	"time"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func main() {
	listener := must(net.Listen("tcp", ":7000"))
	connection := must(net.Dial("tcp", "localhost:7000"))
	for name := range map[string]bool{"a": true, "b": true, "c": true} {
		go func(name string) {
			for round := 0; round < 10; round++ {
				chance := rand.Intn(50000)
				time.Sleep(time.Duration(chance) * time.Microsecond)
				runtime.GC()
				fmt.Fprintf(connection, "%s %d %d %p\n", name, chance, time.Now().UnixNano(), &chance)
			}
		}(name)
	}
	lines := bufio.NewReader(must(listener.Accept()))
	for count := 0; count < 30; count++ {
		fmt.Print(must(lines.ReadString('\n')))
	}
}
