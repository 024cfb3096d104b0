module quorum-store

go 1.21
