// Uses package net as servers do, and prints what happens. n2 serves, and n1 asks.
package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/rpc"
	"os"
	"os/signal"
	"syscall"
	"time"
)

type Numbers struct{}

func (Numbers) Double(number int, result *int) error {
	*result = 2 * number
	return nil
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func main() {
	signal.Notify(make(chan os.Signal, 1), syscall.SIGTERM)
	if must(os.Hostname()) == "n2" {
		serve()
	}
	addresses()
	streams()
	failures()
	protocols()
	fmt.Println("sync of a folder:", must(os.Open(".")).Sync())
	silence()
}

func serve() {
	on := func(address string, handle func(*net.TCPConn)) {
		listener := must(net.Listen("tcp", address))
		go func() {
			for {
				go handle(must(listener.Accept()).(*net.TCPConn))
			}
		}()
	}
	on(":1", func(conn *net.TCPConn) { io.Copy(conn, conn); conn.Close() })
	on("n2:2", func(conn *net.TCPConn) { fmt.Fprint(conn, conn.LocalAddr(), " ", conn.RemoteAddr()); conn.Close() })
	on(":3", func(conn *net.TCPConn) { conn.Close() })
	on(":4", func(conn *net.TCPConn) { rpc.ServeConn(conn) })
	rpc.Register(Numbers{})
	panic(http.ListenAndServe(":80", http.HandlerFunc(func(response http.ResponseWriter, request *http.Request) {
		fmt.Fprint(response, request.Host, " from ", request.RemoteAddr)
	})))
}

func dial(address string) *net.TCPConn {
	return must(net.DialTimeout("tcp", address, time.Second)).(*net.TCPConn)
}

func addresses() {
	fmt.Println("names:", must(net.LookupHost("n2")), must(net.ResolveTCPAddr("tcp", "n1:http")), must(net.LookupIP("localhost")))
	conn := dial("n2:2")
	fmt.Printf("ends: %v %v, there %s\n", conn.LocalAddr(), conn.RemoteAddr(), must(io.ReadAll(conn)))
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	fmt.Println("free port:", listener.Addr(), dial(listener.Addr().String()).RemoteAddr())
	time.AfterFunc(time.Millisecond, func() { listener.Close() })
	must(listener.Accept())
	_, err := listener.Accept()
	fmt.Println("closed listener:", errors.Is(err, net.ErrClosed))
}

func streams() {
	conn := dial("n2:1")
	fmt.Println("options:", errors.Join(conn.SetKeepAlive(true), conn.SetKeepAlivePeriod(time.Minute), conn.SetNoDelay(true),
		conn.SetLinger(1), conn.SetReadBuffer(4096), conn.SetWriteBuffer(4096)))
	start := time.Now()
	conn.SetReadDeadline(start.Add(time.Second))
	_, err := conn.Read(make([]byte, 1))
	fmt.Println("deadline:", errors.Is(err, os.ErrDeadlineExceeded), time.Since(start).Round(10*time.Millisecond))
	conn.SetDeadline(time.Time{})
	sent := bytes.Repeat([]byte("0123456"), 500_000)
	go func() { must(conn.Write(sent)); conn.CloseWrite() }()
	fmt.Println("echo after CloseWrite:", bytes.Equal(sent, must(io.ReadAll(conn))))
}

func failures() {
	_, err := net.Dial("tcp", "n2:9")
	fmt.Println("refused:", errors.Is(err, syscall.ECONNREFUSED), err)
	_, err = net.Dial("tcp", "n9:1")
	fmt.Println("unknown:", err)
	_, err = net.DialTimeout("tcp", "n2:1", time.Millisecond)
	fmt.Println("slow:", os.IsTimeout(err), err)
	ctx, cancel := context.WithCancel(context.Background())
	time.AfterFunc(time.Millisecond, cancel)
	_, err = new(net.Dialer).DialContext(ctx, "tcp", "n2:1")
	fmt.Println("cancelled:", errors.Is(err, context.Canceled))
	defer must(net.Listen("tcp", ":5")).Close()
	_, err = net.Listen("tcp", ":5")
	fmt.Println("taken:", errors.Is(err, syscall.EADDRINUSE), err)
	_, err = net.Dial("udp", "n2:1")
	fmt.Println("datagrams:", err)
	conn := dial("n2:3")
	for err = nil; err == nil; time.Sleep(20 * time.Millisecond) {
		_, err = conn.Write([]byte("more"))
	}
	fmt.Println("reset:", errors.Is(err, syscall.ECONNRESET), errors.Unwrap(errors.Unwrap(err)))
}

func protocols() {
	get := func() string { return string(must(io.ReadAll(must(http.Get("http://n2/")).Body))) }
	first := get()
	fmt.Println("http:", first[:16], "twice on one connection:", first == get())
	var result int
	err := must(rpc.Dial("tcp", "n2:4")).Call("Numbers.Double", 21, &result)
	fmt.Println("rpc:", result, err)
}

// The test takes n2's power now. Only keep-alive tells a reader that the other side has forgotten the connection.
func silence() {
	unwatched := dial("n2:1")
	unwatched.SetKeepAlive(false)
	go func() { fmt.Println(unwatched.Read(make([]byte, 1))) }()
	start := time.Now()
	_, err := dial("n2:1").Read(make([]byte, 1))
	fmt.Println("keep-alive:", errors.Is(err, syscall.ECONNRESET), time.Since(start).Round(time.Second))
	time.Sleep(time.Hour)
}
