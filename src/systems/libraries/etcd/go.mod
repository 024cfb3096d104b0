module assay/etcd-raft

go 1.26

require (
	assay/node v0.0.0
	go.etcd.io/raft/v3 v3.7.0
	google.golang.org/protobuf v1.36.11
)

replace assay/node => ../node
