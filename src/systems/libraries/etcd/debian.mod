module assay/etcd-raft

go 1.21

require (
	assay/node v0.0.0
	// The commit of the tag v3.4.23, which is no version of a module.
	go.etcd.io/etcd c8b7831 // Debian: golang-etcd-server-dev 3.4.23
)

replace assay/node => ../node
