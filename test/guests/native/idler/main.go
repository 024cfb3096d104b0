// It ticks 100 times, and prints by how many milliseconds a tick was late at worst. Its argument names a call that another
// goroutine begins before some ticks. Most of them look like the waits of an idle runtime.
package main

import (
	"fmt"
	"os"
	"runtime"
	"syscall"
	"time"
	"unsafe"
)

var waits = map[string]func(){
	"sleep": func() { syscall.Nanosleep(&syscall.Timespec{Sec: 1000}, nil) },
	"epoll": func() {
		poller, _ := syscall.EpollCreate1(0)
		for {
			syscall.EpollWait(poller, make([]syscall.EpollEvent, 128), -1)
		}
	},
	"futex": func() {
		const waitPrivate = 128
		for {
			syscall.Syscall6(syscall.SYS_FUTEX, uintptr(unsafe.Pointer(new(int32))), waitPrivate, 0, 0, 0, 0)
		}
	},
}

func main() {
	const pause = 12500 * time.Microsecond
	// The monitor must take the only processor from a thread that waits.
	runtime.GOMAXPROCS(1)
	var worst time.Duration
	for tick := 0; tick < 100; tick++ {
		syscall.Close(-1)
		if wait := waits[os.Args[1]]; wait != nil && tick%10 == 0 {
			go wait()
		}
		start := time.Now()
		time.Sleep(pause)
		if late := time.Since(start) - pause; late > worst {
			worst = late
		}
	}
	fmt.Println(worst.Milliseconds())
}
