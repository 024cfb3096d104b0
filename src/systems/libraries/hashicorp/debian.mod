module assay/hashicorp-raft

go 1.21

require (
	assay/node v0.0.0
	github.com/hashicorp/raft v1.1.2 // Debian: golang-github-hashicorp-raft-dev 1.1.2
)

replace assay/node => ../node
