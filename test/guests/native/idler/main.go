// It ticks 100 times with nothing to do, and then once more while another goroutine sleeps inside a system call.
package main

import (
	"fmt"
	"syscall"
	"time"
)

func lateness() time.Duration {
	const pause = 12500 * time.Microsecond
	start := time.Now()
	time.Sleep(pause)
	return time.Since(start) - pause
}

func main() {
	var worst time.Duration
	for tick := 0; tick < 100; tick++ {
		syscall.Close(-1)
		if late := lateness(); late > worst {
			worst = late
		}
	}
	go syscall.Nanosleep(&syscall.Timespec{Sec: 5}, nil)
	fmt.Println(worst.Milliseconds(), lateness().Milliseconds())
}
