// Like ../main.go, with two data races. It imports little, because -race compiles each package again.
package main

import (
	"os"
	"syscall"
	"time"
)

var reads, writes int

func count() {
	reads++
	writes++
}

func main() {
	go count()
	go count()
	time.Sleep(100 * time.Millisecond)
	panic(syscall.Exec(os.Args[2], os.Args[2:], os.Environ()))
}
