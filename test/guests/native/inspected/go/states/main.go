// A program with a goroutine that the collector has found leaked, and one that dies while its stack is moved.
package main

import (
	"io"
	"runtime/pprof"
	"syscall"
	"time"
)

func leak() {
	<-make(chan int)
}

//go:noinline
func grow(depth int) byte {
	var frame [1 << 16]byte
	frame[depth] = grow(depth + 1)
	return frame[depth/2]
}

func main() {
	go leak()
	time.Sleep(time.Millisecond)
	if profile := pprof.Lookup("goroutineleak"); profile != nil {
		profile.WriteTo(io.Discard, 1)
	}
	syscall.Setrlimit(syscall.RLIMIT_AS, &syscall.Rlimit{Cur: 1, Max: 1})
	grow(0)
}
