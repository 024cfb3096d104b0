package node

// WebAssembly has no signals.
func exitOnSigterm(Replica) {}
