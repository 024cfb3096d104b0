//go:build !wasm

package node

import (
	"os"
	"os/signal"
	"syscall"
)

func exitOnSigterm(replica Replica) {
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGTERM)
	go func() {
		<-signals
		replica.Shutdown()
		os.Exit(0)
	}()
}
